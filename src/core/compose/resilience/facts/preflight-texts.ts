/**
 * Messages about the requests that the user supplied as the workload, in English, French and Spanish. Stored reports
 * refer to the keys.
 */
import type { Text } from '../../../shared/texts.ts';

export const preflightTexts = {
  'resilience.preflight.reaches': ['reaches {names}', 'atteint {names}', 'llega a {names}'],
  'resilience.preflight.not-traced': [
    'its calls are not visible',
    'ses appels ne sont pas visibles',
    'sus llamadas no son visibles',
  ],
  'resilience.preflight.no-response': ['no response', 'aucune réponse', 'sin respuesta'],
  'resilience.preflight.login': [
    '{request} gets {status}, so only the login check is tested. Log in with a browser and paste its “Copy as cURL”',
    '{request} reçoit {status} : seul le contrôle de connexion est testé. Connectez-vous dans un navigateur et collez son « Copier comme cURL »',
    '{request} recibe {status}, así que solo se prueba el control de acceso. Inicie sesión en un navegador y pegue su «Copiar como cURL»',
  ],
  'resilience.preflight.rejected': [
    '{request} gets {status} despite its credentials, which may have expired. Copy the request again',
    '{request} reçoit {status} malgré ses identifiants, qui ont peut-être expiré. Copiez à nouveau la requête',
    '{request} recibe {status} pese a sus credenciales, que pueden haber caducado. Copie de nuevo la petición',
  ],
  'resilience.preflight.redirect': [
    '{request} gets {status}. Redirects are not followed; name the final address to test that page',
    '{request} reçoit {status}. Les redirections ne sont pas suivies ; indiquez l’adresse finale pour tester cette page',
    '{request} recibe {status}. Las redirecciones no se siguen; indique la dirección final para probar esa página',
  ],
  'resilience.preflight.failed': [
    '{request} gets {status}, but its body reports a failure, so only that failure is tested',
    '{request} reçoit {status}, mais son corps signale un échec : seul cet échec est testé',
    '{request} recibe {status}, pero su cuerpo indica un fallo, así que solo se prueba ese fallo',
  ],
  'resilience.note.throttled': [
    '{request} met a rate limit, so Orrery waited and slowed down to {rate}. --rate sets the pace from the start',
    '{request} a atteint une limite de débit : Orrery a attendu et ralenti à {rate}. --rate fixe le rythme dès le début',
    '{request} alcanzó un límite de peticiones, así que Orrery esperó y redujo el ritmo a {rate}. --rate lo fija desde el principio',
  ],
  'resilience.note.quota': [
    'The run ended early, because the quota of {request} is used up. Raise its rate limit, or wait and set a lower --rate',
    'Le test s’est arrêté, car le quota de {request} est épuisé. Relevez sa limite de débit, ou attendez et réduisez --rate',
    'La prueba terminó antes, porque se agotó la cuota de {request}. Suba su límite, o espere y reduzca --rate',
  ],
  'resilience.said.throttled': [
    'a rate limit rejected the requests',
    'une limite de débit a rejeté les requêtes',
    'un límite de peticiones las rechazó',
  ],
  'resilience.preflight.error': [
    '{request} gets {status} without any fault',
    '{request} reçoit {status} sans aucune panne',
    '{request} recibe {status} sin ningún fallo',
  ],
  'resilience.preflight.unstable': [
    '{request} gets different responses without any fault ({statuses}), so its results are unreliable',
    '{request} reçoit des réponses différentes sans aucune panne ({statuses}) : ses résultats ne sont pas fiables',
    '{request} recibe respuestas distintas sin ningún fallo ({statuses}), así que sus resultados no son fiables',
  ],
  'resilience.preflight.shallow': [
    '{request} gets {status} from {service} and reaches no other service, so it tests no connection',
    '{request} reçoit {status} de {service} et n’atteint aucun autre service : elle ne teste aucune connexion',
    '{request} recibe {status} de {service} y no llega a ningún otro servicio, así que no prueba ninguna conexión',
  ],
  'resilience.preflight.skipped': [
    'Skipped in the HAR file: {list}',
    'Ignoré dans le fichier HAR : {list}',
    'Omitido en el archivo HAR: {list}',
  ],
  'resilience.preflight.skipped-ports': [
    'Skipped {count, plural, one {# HAR request} other {# HAR requests}} to ports outside the project: {ports}',
    '{count, plural, one {# requête HAR ignorée} other {# requêtes HAR ignorées}} vers des ports hors du projet : {ports}',
    '{count, plural, one {# petición HAR omitida} other {# peticiones HAR omitidas}} a puertos ajenos al proyecto: {ports}',
  ],
  'resilience.preflight.skipped-excess': [
    'Only the first {used} of {count} HAR requests are repeated',
    'Seules les {used} premières des {count} requêtes HAR sont répétées',
    'Solo se repiten las primeras {used} de {count} peticiones HAR',
  ],
  'resilience.har.static': [
    '{count, plural, one {# static asset} other {# static assets}}',
    '{count, plural, one {# ressource statique} other {# ressources statiques}}',
    '{count, plural, one {# recurso estático} other {# recursos estáticos}}',
  ],
  'resilience.har.other-host': ['{count} to other hosts', '{count} vers d’autres hôtes', '{count} a otros hosts'],
  'resilience.har.write': [
    '{count} that may change data or log out',
    '{count} pouvant modifier des données ou déconnecter',
    '{count} con posible cambio de datos o cierre de sesión',
  ],
  'resilience.har.stream': [
    '{count, plural, one {# stream} other {# streams}}',
    '{count} flux',
    '{count, plural, one {# flujo} other {# flujos}}',
  ],
  'resilience.har.unsuccessful': [
    '{count} that failed or redirected',
    '{count} en échec ou avec redirection',
    '{count} con fallo o redirección',
  ],
  'resilience.har.duplicate': [
    '{count, plural, one {# duplicate} other {# duplicates}}',
    '{count, plural, one {# doublon} other {# doublons}}',
    '{count, plural, one {# duplicado} other {# duplicados}}',
  ],
  'resilience.har.excess': ['{count} over the limit', '{count} au-delà de la limite', '{count} por encima del límite'],
} satisfies Record<string, Text>;
