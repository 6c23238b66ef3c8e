/** The messages of the audit, which counted writes under traffic in earlier releases. Stored reports refer to these keys. */
import type { Text } from '../../../shared/texts.ts';

export const auditTexts = {
  'resilience.audit.destinations': [
    '{request} is audited in {places}',
    '{request} est audité dans {places}',
    '{request} se audita en {places}',
  ],
  'resilience.audit.unmarked': [
    'Writes were not audited: {request} moves no count in the stores. Put {mark} into one of its text fields',
    'Les écritures n’ont pas été auditées : {request} ne change aucun compte dans les stockages. Mettez {mark} dans l’un de ses champs de texte',
    'Las escrituras no se auditaron: {request} no cambia ningún recuento en los almacenes. Ponga {mark} en uno de sus campos de texto',
  ],
  'resilience.audit.not-found': [
    'Writes were not audited: the {mark} of {request} was found in no store. Use a field that is stored as it is, or count through the application with --read',
    'Les écritures n’ont pas été auditées : la {mark} de {request} n’est dans aucun stockage. Utilisez un champ stocké tel quel, ou comptez via l’application avec --read',
    'Las escrituras no se auditaron: el {mark} de {request} no está en ningún almacén. Use un campo que se guarde tal cual, o cuente a través de la aplicación con --read',
  ],
  'resilience.audit.no-destination': [
    'Writes were not audited: no place keeps every {request}',
    'Les écritures n’ont pas été auditées : aucun emplacement ne conserve chaque {request}',
    'Las escrituras no se auditaron: ningún lugar conserva cada {request}',
  ],
  'resilience.audit.ignored': [
    'Left out of the audit of {request}, as selected: {names}',
    'Exclu de l’audit de {request}, comme demandé : {names}',
    'Excluido de la auditoría de {request}, según lo indicado: {names}',
  ],
  'resilience.audit.temporary': [
    'Left out of the audit of {request}, as data that expires: {names}',
    'Exclu de l’audit de {request}, en tant que données qui expirent : {names}',
    'Excluido de la auditoría de {request}, por ser datos que caducan: {names}',
  ],
  'resilience.audit.uneven': [
    'Left out of the audit of {request}, because only some writes stay there, as when each overwrites the last: {names}. If all should stay, that is lost work',
    'Exclu de l’audit de {request}, car seules certaines écritures y restent, comme lorsque chacune écrase la précédente : {names}. Si toutes devaient y rester, c’est du travail perdu',
    'Excluido de la auditoría de {request}, porque solo quedan algunas escrituras, como cuando cada una sobrescribe la anterior: {names}. Si deberían quedar todas, es trabajo perdido',
  ],
  'resilience.audit.coalesced': [
    'Left out of the audit of {request}, because simultaneous writes share a row there, as with a debounced job: {names}',
    'Exclu de l’audit de {request}, car des écritures simultanées y partagent une ligne, comme pour une tâche regroupée : {names}',
    'Excluido de la auditoría de {request}, porque las escrituras simultáneas comparten allí una fila, como en una tarea agrupada: {names}',
  ],
  'resilience.audit.bookkeeping': [
    'Left out of the audit of {request}, as counters in a job broker: {names}',
    'Exclu de l’audit de {request}, en tant que compteurs d’un broker de tâches : {names}',
    'Excluido de la auditoría de {request}, por ser contadores de un bróker de tareas: {names}',
  ],
  'resilience.audit.omitted': [
    'Left out of the audit of {request}, because the recording has no counts of it: {names}',
    'Exclu de l’audit de {request}, car l’enregistrement n’en a aucun comptage : {names}',
    'Excluido de la auditoría de {request}, porque la grabación no tiene sus recuentos: {names}',
  ],
  'resilience.audit.steps': [
    'Left out of the audit of {request}, because its copies cannot be prepared ahead, and their steps also move: {names}',
    'Exclus de l’audit de {request}, car ses copies ne peuvent pas être préparées à l’avance, et leurs étapes modifient aussi : {names}',
    'Fuera de la auditoría de {request}, porque sus copias no se pueden preparar de antemano, y sus pasos también cambian: {names}',
  ],
  'resilience.audit.disturbed': [
    'not seen: {places}, which preparing steps changed meanwhile',
    'non observé : {places}, que des étapes préparatoires ont modifié entre-temps',
    'no observado: {places}, que los pasos previos cambiaron mientras tanto',
  ],
  'resilience.audit.balanced': [
    'the sum of {places} is unchanged',
    'la somme de {places} est inchangée',
    'la suma de {places} no ha cambiado',
  ],
  'resilience.audit.attempts': [
    '{places} also counted writes that were not stored, as a sequence or a job table may',
    '{places} a aussi compté des écritures non stockées, comme peut le faire une séquence ou une table de tâches',
    '{places} también contó escrituras no guardadas, como puede hacer una secuencia o una tabla de tareas',
  ],
  'resilience.audit.by-chance': [
    '{request} was not always stored in {places}, but the fault may not be the cause',
    '{request} n’a pas toujours été stocké dans {places}, mais la panne n’en est peut-être pas la cause',
    '{request} no siempre se guardó en {places}, pero puede que el fallo no sea la causa',
  ],
  'resilience.audit.unlike-most': [
    'Without any fault, some {request} end in {places} as {states}, unlike most. If that is no final state, they are lost work',
    'Sans aucune panne, certains {request} finissent dans {places} à l’état {states}, contrairement à la plupart. Si ce n’est pas un état final, c’est du travail perdu',
    'Sin ningún fallo, algunos {request} terminan en {places} como {states}, a diferencia de la mayoría. Si no es un estado final, es trabajo perdido',
  ],
  'resilience.unconfirmed.marked': [
    '{names} had no mark then, and is counted differently now',
    '{names} n’avait alors pas de marque, et est maintenant compté autrement',
    '{names} no tenía marca entonces, y ahora se cuenta de otra forma',
  ],
  'resilience.audit.may-coalesce': [
    '{name} lacks rows, which simultaneous writes may have shared, as with a debounced job',
    'il manque à {name} des lignes, que des écritures simultanées ont pu partager, comme pour une tâche regroupée',
    'a {name} le faltan filas, que escrituras simultáneas pudieron compartir, como en una tarea agrupada',
  ],
  'resilience.audit.gone': [
    '{request} was counted in {name} before, and is not now',
    '{request} était compté dans {name} auparavant, et ne l’est plus',
    '{request} se contaba antes en {name}, y ahora no',
  ],
  'resilience.audit.changed': [
    '{request} is now stored differently in {name}: {now} (was: {before})',
    '{request} est désormais stocké autrement dans {name} : {now} (avant : {before})',
    '{request} se guarda ahora de otra forma en {name}: {now} (antes: {before})',
  ],
  'resilience.audit.worse': [
    'some {request} now go wrong in {name} without any fault',
    'certains {request} sont désormais mal stockés dans {name}, sans aucune panne',
    'algunos {request} se guardan ahora mal en {name}, sin ningún fallo',
  ],
  'resilience.audit.not-read': [
    'The audit could not read {names}: {cause}',
    'L’audit n’a pas pu lire {names} : {cause}',
    'La auditoría no pudo leer {names}: {cause}',
  ],
  'resilience.audit.marks': [
    'Orrery sent {writes} writes, and deletes none. Their values begin with {prefix}',
    'Orrery a envoyé {writes} écritures, et n’en supprime aucune. Leurs valeurs commencent par {prefix}',
    'Orrery envió {writes} escrituras, y no borra ninguna. Sus valores empiezan por {prefix}',
  ],
  'resilience.audit.writes': [
    'Orrery sent {writes} writes, and deletes none',
    'Orrery a envoyé {writes} écritures, et n’en supprime aucune',
    'Orrery envió {writes} escrituras, y no borra ninguna',
  ],
  'resilience.audit.stored-once-in': [
    '{count} of {count} acknowledged writes stored exactly once in {places}',
    '{count} écritures acquittées sur {count} stockées exactement une fois dans {places}',
    '{count} de {count} escrituras confirmadas guardadas exactamente una vez en {places}',
  ],
  'resilience.audit.stored-as-normal': [
    '{count} of {count} acknowledged writes stored as often as without a fault in {places}',
    '{count} écritures acquittées sur {count} stockées autant de fois que sans panne dans {places}',
    '{count} de {count} escrituras confirmadas guardadas tantas veces como sin fallo en {places}',
  ],
  'resilience.audit.totals-match': [
    'the totals match {count} acknowledged writes in {places}',
    'les totaux correspondent à {count} écritures acquittées dans {places}',
    'los totales coinciden con {count} escrituras confirmadas en {places}',
  ],
  'resilience.audit.failed-recorded': [
    '{count} of {failed} failed writes {count, plural, one {stays} other {stay}} in {places} as {states}',
    '{count} écritures en échec sur {failed} restent dans {places} à l’état {states}',
    '{count} de {failed} escrituras fallidas quedan en {places} como {states}',
  ],
  'resilience.audit.further-rows': [
    '{count, plural, one {# write has} other {# writes have}} further jobs or unfinished rows in {places}',
    '{count, plural, one {# écriture a} other {# écritures ont}} d’autres tâches ou des lignes inachevées dans {places}',
    '{count, plural, one {# escritura tiene} other {# escrituras tienen}} más tareas o filas sin terminar en {places}',
  ],
  'resilience.audit.other-results': [
    '{count, plural, one {# write ends} other {# writes end}} with {states}, unlike those without a fault',
    '{count, plural, one {# écriture se termine} other {# écritures se terminent}} avec {states}, contrairement à celles sans panne',
    '{count, plural, one {# escritura termina} other {# escrituras terminan}} con {states}, a diferencia de las que no tuvieron fallo',
  ],
  'resilience.audit.elsewhere': [
    'some writes went wrong, which another check reports',
    'certaines écritures sont incorrectes, ce que signale une autre vérification',
    'algunas escrituras salieron mal, de lo que informa otra comprobación',
  ],
  'resilience.audit.unusual': [
    '{count} of these writes got an unusual response; if that means failure, name a success with --expect',
    '{count} de ces écritures ont reçu une réponse inhabituelle ; si c’est un échec, décrivez un succès avec --expect',
    '{count} de estas escrituras recibieron una respuesta inusual; si indica un fallo, describa un éxito con --expect',
  ],
  'resilience.weak.unfaulted.missing': [
    'Without any fault, {count} of {total} acknowledged {request} never reached {places}',
    'Sans aucune panne, {count} {request} acquittés sur {total} n’ont jamais atteint {places}',
    'Sin ningún fallo, {count} de {total} {request} confirmados nunca llegaron a {places}',
  ],
  'resilience.weak.unfaulted.fewer': [
    'Without any fault, every {request} is stored in {places}, but {count} of {total} less often than the others',
    'Sans aucune panne, chaque {request} est stocké dans {places}, mais {count} sur {total} moins souvent que les autres',
    'Sin ningún fallo, cada {request} se guarda en {places}, pero {count} de {total} menos veces que los demás',
  ],
  'resilience.remedy.fewer': [
    'Either these writes lack a row, or the others are duplicates. If a job runs on each replica, let one of them claim each row first.',
    'Soit il manque une ligne à ces écritures, soit les autres sont des doublons. Si une tâche tourne sur chaque réplique, faites d’abord réserver chaque ligne par une seule.',
    'O a estas escrituras les falta una fila, o las demás son duplicados. Si una tarea se ejecuta en cada réplica, haga que una sola reserve antes cada fila.',
  ],
  'resilience.weak.unfaulted.stuck': [
    'Without any fault, {count} of {total} acknowledged {request} {count, plural, one {stays} other {stay}} in {places} as {states}',
    'Sans aucune panne, {count} {request} acquittés sur {total} restent dans {places} à l’état {states}',
    'Sin ningún fallo, {count} de {total} {request} confirmados quedan en {places} como {states}',
  ],
  'resilience.weak.unfaulted.repeated': [
    'Without any fault, {count} of {total} acknowledged {request} {count, plural, one {was} other {were}} stored more often than the others in {places}',
    'Sans aucune panne, {count} {request} acquittés sur {total} ont été stockés plus souvent que les autres dans {places}',
    'Sin ningún fallo, {count} de {total} {request} confirmados se guardaron más veces que los demás en {places}',
  ],
  'resilience.remedy.unfaulted': [
    'These writes differed only in their mark. Find the condition or the ignored error that treats some of them differently.',
    'Ces écritures ne différaient que par leur marque. Cherchez la condition ou l’erreur ignorée qui en traite certaines autrement.',
    'Estas escrituras solo diferían en su marca. Busque la condición o el error ignorado que trata algunas de otra forma.',
  ],
  'resilience.audit.not-in': [
    'no write shows it in {places}',
    'aucune écriture ne le montre dans {places}',
    'ninguna escritura lo muestra en {places}',
  ],
  'resilience.audit.not-among': [
    'none of {count} counted writes shows it',
    'aucune des {count} écritures comptées ne le montre',
    'ninguna de las {count} escrituras contadas lo muestra',
  ],
  'resilience.audit.failed-stored': [
    '{stored} of {failed} failed writes were stored too',
    '{stored} écritures en échec sur {failed} ont aussi été stockées',
    'también se guardaron {stored} de {failed} escrituras fallidas',
  ],
  'resilience.audit.late': [
    'some writes have not arrived yet',
    'certaines écritures ne sont pas encore arrivées',
    'algunas escrituras aún no han llegado',
  ],
  'resilience.audit.uncounted': [
    'the writes have not been counted',
    'les écritures n’ont pas été comptées',
    'las escrituras no se han contado',
  ],
  'resilience.audit.unread': ['{name} could not be read', '{name} n’a pas pu être lu', 'no se pudo leer {name}'],
  'resilience.audit.ahead': [
    '{name} counts {stored} writes for {acknowledged} acknowledged and {failed} failed ones; only a mark can tell whether one is doubled',
    '{name} compte {stored} écritures pour {acknowledged} acquittées et {failed} en échec ; seule une marque dirait si l’une est doublée',
    '{name} cuenta {stored} escrituras para {acknowledged} confirmadas y {failed} fallidas; solo una marca diría si alguna está duplicada',
  ],
  'resilience.unseen.writes': [
    'not seen: writes were not audited',
    'non observé : les écritures n’ont pas été auditées',
    'no observado: las escrituras no se auditaron',
  ],
  'resilience.said.uncut': [
    '{names} could not be tested with both a lost request and a lost response',
    '{names} n’a pas pu être testé à la fois avec une requête perdue et une réponse perdue',
    'no se pudo probar {names} tanto con una petición perdida como con una respuesta perdida',
  ],
  'resilience.said.cut-unseen': [
    '{name} succeeds although its call was cut, and its write was not seen; the audit needs it as a --request with a mark, and its result in a store or a --read',
    '{name} réussit bien que son appel ait été coupé, et son écriture n’a pas été vue ; l’audit a besoin de cette --request avec une marque, et de son résultat dans un stockage ou un --read',
    '{name} tiene éxito aunque su llamada se cortó, y no se vio su escritura; la auditoría la necesita como --request con una marca, y su resultado en un almacén o un --read',
  ],
  'resilience.audit.stored-once': [
    '{count} of {count} acknowledged writes stored exactly once',
    '{count} écritures acquittées sur {count} stockées exactement une fois',
    '{count} de {count} escrituras confirmadas guardadas exactamente una vez',
  ],
  'resilience.audit.stored-in-total': [
    'the totals match {count} acknowledged writes',
    'les totaux correspondent à {count} écritures acquittées',
    'los totales coinciden con {count} escrituras confirmadas',
  ],
  'resilience.audit.repaired': [
    'some writes are missing, but a service had to be restarted before they were counted',
    'des écritures manquent, mais un service a dû être redémarré avant leur comptage',
    'faltan escrituras, pero hubo que reiniciar un servicio antes de contarlas',
  ],
} satisfies Record<string, Text>;
