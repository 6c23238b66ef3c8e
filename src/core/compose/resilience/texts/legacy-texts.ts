/** Messages that no run produces any more. Reports that earlier releases stored still refer to them. */
import type { Text } from '../../../shared/texts.ts';

export const legacyTexts: Record<string, Text> = {
  'resilience.write.errors': [
    'one of two requests at once fails with {names}',
    'l’une de deux requêtes simultanées échoue avec {names}',
    'una de dos peticiones a la vez falla con {names}',
  ],
  'resilience.write.failing': [
    'a server error beside a simultaneous request, which is no weak spot if the data stays right: {request}',
    'une erreur du serveur avec une requête simultanée, sans être un point faible si les données restent justes : {request}',
    'un error del servidor junto a una petición simultánea, que no es un punto débil si los datos quedan bien: {request}',
  ],
  'resilience.write.in-doubt': [
    'these requests record a failure when a call has taken effect and only its response is lost; check that something asks that service later: {names}',
    'ces requêtes enregistrent un échec quand un appel a pris effet et que seule sa réponse s’est perdue ; vérifiez que ce service est interrogé plus tard : {names}',
    'estas peticiones registran un fallo cuando una llamada tuvo efecto y solo se perdió su respuesta; compruebe que algo consulta después a ese servicio: {names}',
  ],
  'resilience.write.optional': [
    'after an error, these requests return to a savepoint and succeed without that step; check that it is optional: {names}',
    'après une erreur, ces requêtes reviennent à un point de sauvegarde et réussissent sans cette étape ; vérifiez qu’elle est facultative : {names}',
    'tras un error, estas peticiones vuelven a un punto de guardado y tienen éxito sin ese paso; compruebe que es opcional: {names}',
  ],
  'resilience.write.gaps': [
    'a failure of these requests leaves a gap in their numbers; if there must be none, raise the counter in the transaction that stores the row: {names}',
    'un échec de ces requêtes laisse un trou dans leurs numéros ; s’il ne doit pas y en avoir, incrémentez le compteur dans la transaction qui enregistre la ligne : {names}',
    'un fallo de estas peticiones deja un hueco en sus números; si no debe haber ninguno, incremente el contador en la transacción que guarda la fila: {names}',
  ],
  'resilience.write.raised-again': [
    'a repeat raises {names} by one again. That is harmless in a version, and wrong in a stock. Let the smoke test also take from that number, or change its row with another request',
    'une répétition augmente de nouveau {names} de un. C’est sans effet pour une version, mais faux pour un stock. Faites aussi baisser ce nombre dans le test de fumée, ou modifiez sa ligne par une autre requête',
    'una repetición vuelve a aumentar {names} en uno. Es inocuo en una versión, y erróneo en unas existencias. Haga que la prueba de humo también reduzca ese número, o que cambie su fila con otra petición',
  ],
  'resilience.write.remarks': [
    'differences that are not counted: {names}',
    'différences non comptées : {names}',
    'diferencias que no cuentan: {names}',
  ],
  'resilience.note.failing': [
    'Not tested, since most requests fail without a fault: {edges}',
    'Non testé, car la plupart des requêtes échouent sans panne : {edges}',
    'Sin probar, porque la mayoría de las peticiones fallan sin un fallo inyectado: {edges}',
  ],
  'resilience.note.rare': [
    'Traffic is too rare for a reliable verdict on {edges}; send at least one request every 3 s',
    'Le trafic est trop rare pour un verdict fiable sur {edges} ; envoyez au moins une requête toutes les 3 s',
    'El tráfico es demasiado escaso para un veredicto fiable en {edges}; envíe al menos una petición cada 3 s',
  ],
  'resilience.said.calls-unseen': [
    'requests are affected, but no waiting call was seen',
    'des requêtes sont touchées, mais aucun appel en attente n’a été vu',
    'hay peticiones afectadas, pero no se vio ninguna llamada en espera',
  ],
  'resilience.said.long-polls': [
    'only long polls, which also wait without a fault',
    'uniquement du long polling, qui attend aussi sans panne',
    'solo long polling, que también espera sin un fallo',
  ],
  'resilience.said.out-of-time': [
    'not run: traffic is too rare for the time limit; select this connection alone',
    'non exécuté : trafic trop rare pour la durée limite ; sélectionnez cette connexion seule',
    'no ejecutado: tráfico demasiado escaso para el límite de tiempo; seleccione solo esta conexión',
  ],
  'resilience.said.side-write': [
    'drops a secondary write: {names}',
    'abandonne une écriture secondaire : {names}',
    'descarta una escritura secundaria: {names}',
  ],
  'resilience.said.some-wait': [
    'some requests time out, others are still open after {time}',
    'certaines requêtes expirent, d’autres restent ouvertes après {time}',
    'algunas peticiones expiran, otras siguen abiertas tras {time}',
  ],
  'resilience.said.too-slow': [
    'requests are too slow without the fault for the delay to show',
    'les requêtes sont trop lentes sans panne pour que le délai soit visible',
    'las peticiones son demasiado lentas sin el fallo para que se note el retardo',
  ],
  'resilience.said.writes-elsewhere': [
    'writes to {to} instead',
    'écrit plutôt dans {to}',
    'escribe en {to} en su lugar',
  ],
  'resilience.said.writes-hidden': [
    'writes cannot be seen in this protocol',
    'les écritures ne sont pas visibles dans ce protocole',
    'las escrituras no se ven en este protocolo',
  ],
  'resilience.said.writes-later': ['makes up its writes', 'rattrape ses écritures', 'recupera sus escrituras'],
  'resilience.said.written-once': [
    '0 of {count} writes repeated',
    '0 écriture répétée sur {count}',
    '0 de {count} escrituras repetidas',
  ],
  'resilience.untested.broker': [
    'broker messages cannot be judged',
    'les messages d’un broker ne peuvent pas être jugés',
    'los mensajes de un broker no se pueden juzgar',
  ],
  'resilience.untested.one-way': [
    'stream or one-way messages, no responses to judge',
    'flux ou messages à sens unique, aucune réponse à juger',
    'flujo o mensajes en un sentido, sin respuestas que juzgar',
  ],
  'resilience.learn.unmatched': [
    'Not tested: --write number {number} matches no learned write',
    'Non testé : le --write numéro {number} ne correspond à aucune écriture apprise',
    'Sin probar: el --write número {number} no coincide con ninguna escritura aprendida',
  ],
  'resilience.learn.ambiguous': [
    'A --write fits several actions at one address, and allows only {label}. Name the others to test them: {names}',
    'Un --write désigne plusieurs actions à une même adresse, et n’autorise que {label}. Nommez les autres pour les tester : {names}',
    'Un --write abarca varias acciones en una dirección y solo permite {label}. Nombre las demás para probarlas: {names}',
  ],
};
