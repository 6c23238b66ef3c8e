/** What a report says about a cache that keeps an old value, and about a lock that stays. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const cacheTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.seen.read-during': [
    '{request} responds with {status}, but {places} still responds with the old values after {time}',
    '{request} répond {status}, mais {places} répond encore avec les anciennes valeurs après {time}',
    '{request} responde {status}, pero {places} sigue respondiendo con los valores antiguos tras {time}',
  ],
  'resilience.write.when.read-during': [
    'a read runs while {edge} waits before {command}{previous, select, none {} other {, after {previous}}}',
    'une lecture s’exécute pendant que {edge} attend avant {command}{previous, select, none {} other {, après {previous}}}',
    'una lectura se ejecuta mientras {edge} espera antes de {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.fix.read-during': [
    'A read has put the old value back into the cache before the change was committed. Clear the cache after the COMMIT.',
    'Une lecture a remis l’ancienne valeur dans le cache avant la validation. Videz le cache après le COMMIT.',
    'Una lectura devolvió el valor antiguo a la caché antes de confirmarse el cambio. Vacíe la caché tras el COMMIT.',
  ],
  'resilience.write.seen.write-during': [
    'Two {request} at once get {status}, but {places} still responds with the values of the first after {time}',
    'Deux {request} simultanées reçoivent {status}, mais {places} répond encore avec les valeurs de la première après {time}',
    'Dos {request} a la vez reciben {status}, pero {places} sigue respondiendo con los valores de la primera tras {time}',
  ],
  'resilience.write.when.write-during': [
    'the second runs while {edge} waits before {command}{previous, select, none {} other {, after {previous}}}',
    'la seconde s’exécute pendant que {edge} attend avant {command}{previous, select, none {} other {, après {previous}}}',
    'la segunda se ejecuta mientras {edge} espera antes de {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.when.late-response': [
    'the second runs while {edge} waits for the response to {command}',
    'la seconde s’exécute pendant que {edge} attend la réponse à {command}',
    'la segunda se ejecuta mientras {edge} espera la respuesta a {command}',
  ],
  'resilience.write.fix.write-during': [
    'The two writes reach the cache or index in another order than the database. Delete the entry instead of setting it, or set it only if its version is newer.',
    'Les deux écritures atteignent le cache ou l’index dans un autre ordre que la base. Supprimez l’entrée au lieu de l’écrire, ou ne l’écrivez que si sa version est plus récente.',
    'Las dos escrituras llegan a la caché o al índice en otro orden que a la base de datos. Elimine la entrada en vez de escribirla, o escríbala solo si su versión es más reciente.',
  ],
  'resilience.write.seen.rolled-back': [
    '{request} fails without changing {places}, but {reads} still responds with the new values after {time}',
    '{request} échoue sans modifier {places}, mais {reads} répond encore avec les nouvelles valeurs après {time}',
    '{request} falla sin cambiar {places}, pero {reads} sigue respondiendo con los valores nuevos tras {time}',
  ],
  'resilience.write.fix.rolled-back': [
    'The cache is set before the change is committed, and no rollback reaches it. Clear the entry after the COMMIT instead.',
    'Le cache est écrit avant la validation, et aucune annulation ne l’atteint. Supprimez plutôt l’entrée après le COMMIT.',
    'La caché se escribe antes de confirmarse el cambio, y ninguna reversión la alcanza. En su lugar, elimine la entrada tras el COMMIT.',
  ],
  'resilience.write.seen.left-entry': [
    '{request} responds with {status}, but {places} still responds with the old values after {time}',
    '{request} répond {status}, mais {places} répond encore avec les anciennes valeurs après {time}',
    '{request} responde {status}, pero {places} sigue respondiendo con los valores antiguos tras {time}',
  ],
  'resilience.write.fix.left-entry': [
    'The request ignores that it could not clear the cache, and the entry does not expire soon. Retry that call, put the row’s version into the key, or give the entry a short TTL.',
    'La requête ignore qu’elle n’a pas pu vider le cache, et l’entrée n’expire pas de sitôt. Retentez cet appel, mettez la version de la ligne dans la clé, ou donnez à l’entrée un TTL court.',
    'La petición ignora que no pudo vaciar la caché, y la entrada no caduca pronto. Reintente esa llamada, ponga la versión de la fila en la clave, o dé a la entrada un TTL corto.',
  ],
  'resilience.write.unread': [
    '{names} no longer responds with its usual status, so a stale cache cannot be ruled out',
    '{names} ne répond plus avec son statut habituel ; un cache périmé ne peut donc pas être exclu',
    '{names} ya no responde con su estado habitual, así que no se puede descartar una caché obsoleta',
  ],
  'resilience.write.seen.left-row': [
    '{request} is interrupted, and leaves {places} locked; its retry is still refused after {time}',
    '{request} est interrompue et laisse {places} verrouillé ; sa nouvelle tentative est encore refusée après {time}',
    '{request} se interrumpe y deja {places} bloqueado; su reintento se sigue rechazando tras {time}',
  ],
  'resilience.write.fix.left-row': [
    'A committed lock or an “in progress” state outlives its request. Set it in the transaction that does the work, or store a deadline after which the next request takes over.',
    'Un verrou ou un état « en cours » validé survit à sa requête. Posez-le dans la transaction qui fait le travail, ou stockez une échéance après laquelle la requête suivante prend le relais.',
    'Un bloqueo o un estado «en curso» confirmado sobrevive a su petición. Fíjelo en la transacción que hace el trabajo, o guarde un plazo tras el cual la siguiente petición tome el relevo.',
  ],
  'resilience.write.lease': [
    'a retry is still refused after {time}. The lock in {places} holds a time, and may expire later; --arrival-timeout waits longer',
    'une nouvelle tentative est encore refusée après {time}. Le verrou dans {places} contient une heure et peut expirer plus tard ; --arrival-timeout attend plus longtemps',
    'un reintento se sigue rechazando tras {time}. El bloqueo en {places} contiene una hora y puede caducar más tarde; --arrival-timeout espera más',
  ],
  'resilience.write.seen.left-key': [
    '{request} is interrupted, and leaves {places} without an expiry; a further request does not repair that',
    '{request} est interrompue et laisse {places} sans expiration ; une autre requête ne répare pas cela',
    '{request} se interrumpe y deja {places} sin caducidad; otra petición no lo repara',
  ],
  'resilience.write.fix.left-key': [
    'A lock or a limit that never expires keeps later requests out. Set the expiry together with the key: SET with NX and EX, or INCR and EXPIRE in one MULTI.',
    'Un verrou ou une limite qui n’expire jamais bloque les requêtes suivantes. Fixez l’expiration avec la clé : SET avec NX et EX, ou INCR et EXPIRE dans un seul MULTI.',
    'Un bloqueo o un límite que nunca caduca impide las peticiones siguientes. Fije la caducidad junto con la clave: SET con NX y EX, o INCR y EXPIRE en un solo MULTI.',
  ],
};
