/** Notes on what a run without named requests has tried, in English, French and Spanish. Stored reports refer to the keys. */
import type { Text } from '../../../shared/texts.ts';

export const discoveryTexts = {
  'resilience.discovery.kept': [
    'No request was named, so Orrery repeated {names}',
    'Aucune requête n’a été indiquée ; Orrery a donc répété {names}',
    'No se indicó ninguna petición, así que Orrery repitió {names}',
  ],
  'resilience.discovery.status': [
    'Tried and not kept, because of status {status}: {names}',
    'Essayé et écarté, à cause du statut {status} : {names}',
    'Probado y descartado, por el estado {status}: {names}',
  ],
  'resilience.discovery.no-response': [
    'Tried and not kept, because no HTTP response arrived: {names}',
    'Essayé et écarté, faute de réponse HTTP : {names}',
    'Probado y descartado, porque no llegó ninguna respuesta HTTP: {names}',
  ],
  'resilience.discovery.redirect': [
    'Tried and not kept, because the redirects leave the port or do not end: {names}',
    'Essayé et écarté, car les redirections quittent le port ou ne finissent pas : {names}',
    'Probado y descartado, porque las redirecciones salen del puerto o no terminan: {names}',
  ],
  'resilience.discovery.other-content': [
    'Tried and not kept, because the response is a stream or the site’s fallback page: {names}',
    'Essayé et écarté, car la réponse est un flux ou la page par défaut du site : {names}',
    'Probado y descartado, porque la respuesta es un flujo o la página por defecto del sitio: {names}',
  ],
  'resilience.discovery.outside': [
    'Tried and not kept, because it calls a host outside the project; name it, or use --allow-outside: {names}',
    'Essayé et écarté, car il appelle un hôte hors du projet ; indiquez-le, ou utilisez --allow-outside : {names}',
    'Probado y descartado, porque llama a un host fuera del proyecto; indíquelo o use --allow-outside: {names}',
  ],
  'resilience.discovery.unstable': [
    'Tried and not kept, because the status changes when it is repeated: {names}',
    'Essayé et écarté, car le statut change à la répétition : {names}',
    'Probado y descartado, porque el estado cambia al repetirlo: {names}',
  ],
  'resilience.discovery.shallow': [
    'Tried and not kept, because no call to another service was seen: {names}',
    'Essayé et écarté, car aucun appel à un autre service n’a été vu : {names}',
    'Probado y descartado, porque no se vio ninguna llamada a otro servicio: {names}',
  ],
  'resilience.discovery.unobserved': [
    'Tried and not kept, because the request was not captured: {names}',
    'Essayé et écarté, car la requête n’a pas été capturée : {names}',
    'Probado y descartado, porque la petición no se capturó: {names}',
  ],
  'resilience.discovery.redundant': [
    'Tried and not kept, because there are enough other requests: {names}',
    'Essayé et écarté, car les autres requêtes suffisent : {names}',
    'Probado y descartado, porque bastan las demás peticiones: {names}',
  ],
  'resilience.discovery.skipped': [
    'Not tried, because the port does not seem to serve a site over plain HTTP: {names}',
    'Non essayé, car le port ne semble pas servir de site en HTTP simple : {names}',
    'No probado, porque el puerto no parece servir un sitio por HTTP simple: {names}',
  ],
  'resilience.discovery.links': [
    '{count, plural, one {# link was} other {# links were}} not followed, because a link can change data',
    '{count, plural, one {# lien n’a pas été suivi} other {# liens n’ont pas été suivis}}, car un lien peut modifier des données',
    '{count, plural, one {No se siguió # enlace} other {No se siguieron # enlaces}}, porque un enlace puede cambiar datos',
  ],
} satisfies Record<string, Text>;
