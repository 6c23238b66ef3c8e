/** The texts of the claim `no-recovery`. */
import type { Text } from '../../../shared/texts.ts';

export const noRecoveryTexts = {
  'resilience.title.no-recovery': ['No recovery', 'Aucune reprise', 'Sin recuperación'],
  'resilience.kind.no-recovery': ['does not recover', 'ne se rétablit pas', 'no se recupera'],
  'resilience.kind.no-recovery.within': [
    'no recovery within {time}',
    'aucune reprise en {time}',
    'sin recuperación en {time}',
  ],
  'resilience.kind.no-recovery.address': [
    'still calls the old address after {time}',
    'appelle encore l’ancienne adresse après {time}',
    'sigue llamando a la dirección anterior tras {time}',
  ],
  'resilience.weak.no-recovery': [
    '{from} does not reach {to} again within {time}: its requests keep failing',
    '{from} ne joint plus {to} en {time} : ses requêtes échouent toujours',
    '{from} no vuelve a alcanzar a {to} en {time}: sus peticiones siguen fallando',
  ],
  'resilience.weak.no-recovery.silent': [
    '{from} does not reach {to} again within {time}: it sends no more requests',
    '{from} ne joint plus {to} en {time} : il n’envoie plus de requêtes',
    '{from} no vuelve a alcanzar a {to} en {time}: ya no envía peticiones',
  ],
  'resilience.weak.no-recovery.partly': [
    '{percent}% of the requests to {from} keep failing after {to} is back',
    '{percent} % des requêtes à {from} échouent encore après le retour de {to}',
    'El {percent} % de las peticiones a {from} sigue fallando tras volver {to}',
  ],
  'resilience.weak.no-recovery.address': [
    '{from} still calls the old address of {to} {time} after its restart',
    '{from} appelle encore l’ancienne adresse de {to} {time} après son redémarrage',
    '{from} sigue llamando a la dirección anterior de {to} {time} después de su reinicio',
  ],
  'resilience.weak.no-recovery.dead-socket': [
    '{from} still waits on an open connection to the old address of {to} {time} after its restart',
    '{from} attend encore sur une connexion ouverte vers l’ancienne adresse de {to} {time} après son redémarrage',
    '{from} sigue esperando en una conexión abierta a la dirección anterior de {to} {time} después de su reinicio',
  ],
  'resilience.remedy.no-recovery.connecting': [
    'Its last attempt to connect got no response. Set a connect timeout, and keep trying.',
    'Sa dernière tentative de connexion est restée sans réponse. Définissez un timeout de connexion, et continuez d’essayer.',
    'Su último intento de conexión no obtuvo respuesta. Configure un timeout de conexión, y siga intentándolo.',
  ],
  'resilience.remedy.no-recovery.dead-socket': [
    'Set a socket timeout, so that the client closes a dead connection and opens a new one.',
    'Définissez un timeout de socket, afin que le client ferme une connexion morte et en ouvre une autre.',
    'Configure un timeout de socket, para que el cliente cierre una conexión muerta y abra otra.',
  ],
  'resilience.weak.no-recovery.subscription': [
    '{from} receives no messages from {to} within {time} after the fault',
    '{from} ne reçoit aucun message de {to} dans les {time} qui suivent la panne',
    '{from} no recibe mensajes de {to} en los {time} posteriores al fallo',
  ],
  'resilience.weak.no-recovery.connected': [
    '{from} reaches {to} again, but does not resume its calls within {time}',
    '{from} joint de nouveau {to}, mais ne reprend pas ses appels en {time}',
    '{from} vuelve a alcanzar a {to}, pero no reanuda sus llamadas en {time}',
  ],
  'resilience.kind.no-recovery.resubscribe': [
    'reconnects, but receives nothing',
    'se reconnecte, mais ne reçoit rien',
    'se reconecta, pero no recibe nada',
  ],
  'resilience.weak.no-recovery.resubscribe': [
    '{from} reconnects to {to}, but receives no messages within {time}',
    '{from} se reconnecte à {to}, mais ne reçoit aucun message en {time}',
    '{from} se reconecta a {to}, pero no recibe mensajes en {time}',
  ],
  'resilience.remedy.no-recovery.resubscribe': [
    'Subscribe again after every reconnect. A subscription ends with its connection.',
    'Réabonnez-vous après chaque reconnexion. Un abonnement prend fin avec sa connexion.',
    'Vuelva a suscribirse tras cada reconexión. Una suscripción termina con su conexión.',
  ],
  'resilience.kind.no-recovery.gives-up': [
    'stops reconnecting after {time}',
    'cesse de se reconnecter après {time}',
    'deja de reconectarse tras {time}',
  ],
  'resilience.weak.no-recovery.gives-up': [
    '{from} stops reconnecting to {to} {time} into the outage, and stays disconnected',
    '{from} cesse de se reconnecter à {to} après {time} de panne, et reste déconnecté',
    '{from} deja de reconectarse a {to} tras {time} de caída, y sigue desconectado',
  ],
  'resilience.remedy.no-recovery.gives-up': [
    'Reconnect with a capped backoff and no limit on the attempts. Or exit, and let a restart policy start the service again.',
    'Reconnectez-vous avec un backoff plafonné et sans limite de tentatives. Ou quittez, et laissez une politique de redémarrage relancer le service.',
    'Reconecte con un backoff acotado y sin límite de intentos. O salga, y deje que una política de reinicio vuelva a arrancar el servicio.',
  ],
  'resilience.weak.no-recovery.publisher': [
    'No message from {from} reaches {to} within {time} after the fault',
    'Aucun message de {from} n’atteint {to} dans les {time} qui suivent la panne',
    'Ningún mensaje de {from} llega a {to} en los {time} posteriores al fallo',
  ],
  'resilience.remedy.no-recovery': [
    'Reconnect after an error, and resolve the host name again each time.',
    'Ouvrez une nouvelle connexion après une erreur, et résolvez le nom à chaque fois.',
    'Abra una conexión nueva tras un error, y resuelva el nombre cada vez.',
  ],
  'resilience.remedy.no-recovery.subscription': [
    'Reconnect after an error, and resolve the host name again each time. A subscriber must then subscribe again.',
    'Ouvrez une nouvelle connexion après une erreur, et résolvez le nom à chaque fois. Un abonné doit ensuite se réabonner.',
    'Abra una conexión nueva tras un error, y resuelva el nombre cada vez. Un suscriptor debe después volver a suscribirse.',
  ],

  'resilience.weak.no-recovery.answered': [
    '{from} reaches {to} again, but {percent}% of its requests keep failing: {to} answers {name} with {code}',
    '{from} joint de nouveau {to}, mais {percent} % de ses requêtes échouent encore : {to} répond à {name} par {code}',
    '{from} vuelve a alcanzar a {to}, pero el {percent} % de sus peticiones sigue fallando: {to} responde a {name} con {code}',
  ],
  'resilience.remedy.no-recovery.script': [
    'Redis forgets its scripts when it restarts. On NOSCRIPT, load the script again and repeat the call.',
    'Redis oublie ses scripts au redémarrage. Sur NOSCRIPT, rechargez le script et répétez l’appel.',
    'Redis olvida sus scripts al reiniciarse. Ante NOSCRIPT, cargue de nuevo el script y repita la llamada.',
  ],
  'resilience.remedy.no-recovery.answered': [
    'Its calls get responses, so look for state that the fault has left or removed: a lock, an open transaction, a dead client in a pool, or something that is set up only at the start.',
    'Ses appels reçoivent des réponses : cherchez un état que la panne a laissé ou supprimé, comme un verrou, une transaction ouverte, un client mort dans un pool, ou ce qui n’est initialisé qu’au démarrage.',
    'Sus llamadas reciben respuesta: busque un estado que el fallo haya dejado o eliminado, como un bloqueo, una transacción abierta, un cliente muerto en un pool, o algo que solo se prepara al arrancar.',
  ],
  'resilience.kind.no-recovery.stalled': [
    'does not resume its work',
    'ne reprend pas son travail',
    'no reanuda su trabajo',
  ],
  'resilience.weak.no-recovery.stalled': [
    '{from} does not resume its work within {time}: no more {stopped}',
    '{from} ne reprend pas son travail en {time} : plus de {stopped}',
    '{from} no reanuda su trabajo en {time}: no hay más {stopped}',
  ],
  'resilience.weak.no-recovery.stalled.partly': [
    '{from} does not resume its work within {time}: no more {stopped}, while {going} goes on',
    '{from} ne reprend pas son travail en {time} : plus de {stopped}, tandis que {going} continue',
    '{from} no reanuda su trabajo en {time}: no hay más {stopped}, mientras {going} continúa',
  ],
  'resilience.remedy.no-recovery.stalled': [
    'Keep the work loop running after an error, and release what the failed job held; give a lock an expiry. Or exit, and let a restart policy start the service again.',
    'Poursuivez la boucle de travail après une erreur, et libérez ce que détenait la tâche en échec ; donnez une expiration aux verrous. Ou quittez, et laissez une politique de redémarrage relancer le service.',
    'Mantenga el bucle de trabajo tras un error, y libere lo que retenía la tarea fallida; dé una caducidad a los bloqueos. O salga, y deje que una política de reinicio vuelva a arrancar el servicio.',
  ],
  'resilience.remedy.no-recovery.leftover': [
    'Look for what the old process has left behind, such as a lock or a PID file. Give it an expiry, or let the next process take it over.',
    'Cherchez ce que l’ancien processus a laissé, comme un verrou ou un fichier PID. Donnez-lui une expiration, ou laissez le processus suivant le reprendre.',
    'Busque lo que dejó el proceso anterior, como un bloqueo o un archivo PID. Dele una caducidad, o deje que el siguiente proceso lo asuma.',
  ],
  'resilience.weak.no-recovery.failing': [
    'Requests to {from} still fail {time} after the fault',
    'Les requêtes à {from} échouent encore {time} après la panne',
    'Las peticiones a {from} siguen fallando {time} después del fallo',
  ],
  'resilience.remedy.no-recovery.failing': [
    'Release locks and connections on every error path, and replace a connection that has failed.',
    'Libérez verrous et connexions sur chaque chemin d’erreur, et remplacez une connexion en échec.',
    'Libere bloqueos y conexiones en cada ruta de error, y sustituya una conexión que haya fallado.',
  ],
  'resilience.weak.no-recovery.down': [
    '{from} exits with code {code} after the fault, and stays down',
    '{from} s’arrête avec le code {code} après la panne, et reste arrêté',
    '{from} termina con el código {code} tras el fallo, y no vuelve',
  ],
  'resilience.remedy.no-recovery.down': [
    'Handle the error that ends the process, and set a restart policy.',
    'Traitez l’erreur qui termine le processus, et définissez une politique de redémarrage.',
    'Maneje el error que termina el proceso, y defina una política de reinicio.',
  ],
  'resilience.said.backlog': [
    'no {stopped} within {time}, but the service may still be working through a backlog',
    'aucun {stopped} en {time}, mais le service rattrape peut-être encore son retard',
    'ningún {stopped} en {time}, pero puede que el servicio siga procesando trabajo pendiente',
  ],
  'resilience.said.slow-start': [
    'does not work {time} after its start, but the machine was overloaded',
    'ne fonctionne pas {time} après son démarrage, mais la machine était surchargée',
    'no funciona {time} después de arrancar, pero la máquina estaba sobrecargada',
  ],
  'resilience.said.works-again': ['works again', 'fonctionne de nouveau', 'vuelve a funcionar'],
} satisfies Record<string, Text>;
