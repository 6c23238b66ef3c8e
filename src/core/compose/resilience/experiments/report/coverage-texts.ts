/** What a report says about the writes and cases that a sandbox has not tested, and its other notes. */
import type { Text } from '../../../../shared/texts.ts';
import type { ResilienceMessage } from '../../message.ts';

export const coverageTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.untested.excluded': ['not chosen', 'non choisie', 'no elegida'],
  'resilience.write.untested.skipped': ['left out with --skip', 'omise par --skip', 'omitida con --skip'],
  'resilience.write.untested.elsewhere': [
    'the copy that was to test it has not reached it',
    'la copie qui devait la tester ne l’a pas atteinte',
    'la copia que debía probarla no llegó a ella',
  ],
  'resilience.write.copy-failed': [
    'One of the copies has ended early: {reason}',
    'L’une des copies s’est arrêtée prématurément : {reason}',
    'Una de las copias terminó antes de tiempo: {reason}',
  ],
  'resilience.write.shard': ['shard {index} of {count}', 'lot {index} sur {count}', 'lote {index} de {count}'],
  'resilience.write.untested.read': [
    'it is a GET that stores something; name it with --write',
    'c’est un GET qui enregistre quelque chose ; nommez-le avec --write',
    'es un GET que guarda algo; nómbrelo con --write',
  ],
  'resilience.write.untested.rejected': [
    'a repeat got {status, select, none {no response} other {a failure with status {status}}}; some of its state lies outside the stores, such as in files or memory',
    'une répétition a reçu {status, select, none {aucune réponse} other {un échec de statut {status}}} ; une partie de son état est hors des bases, dans des fichiers ou en mémoire',
    'una repetición recibió {status, select, none {ninguna respuesta} other {un fallo con estado {status}}}; parte de su estado está fuera de los almacenes, en archivos o en memoria',
  ],
  'resilience.write.untested.unread': [
    'it could not be captured whole: its body is larger than 32 MiB, or it got no response',
    'elle n’a pas pu être capturée en entier : son corps dépasse 32 Mio, ou elle n’a pas reçu de réponse',
    'no se pudo capturar entera: su cuerpo supera los 32 MiB, o no recibió respuesta',
  ],
  'resilience.write.untested.untracked': [
    'it uses {service}, whose state cannot be restored',
    'elle utilise {service}, dont l’état ne peut pas être restauré',
    'usa {service}, cuyo estado no se puede restaurar',
  ],
  'resilience.write.untested.blocked': [
    'it calls {hosts}, which a copy cannot reach. Run a test double in the project, or use --allow-outside',
    'elle appelle {hosts}, qu’une copie ne peut pas joindre. Ajoutez un simulateur au projet, ou utilisez --allow-outside',
    'llama a {hosts}, al que una copia no puede llegar. Añada un simulador al proyecto, o use --allow-outside',
  ],
  'resilience.write.no-store': [
    'The project has no store that Orrery can restore, so no data is compared. It supports PostgreSQL, MySQL, MariaDB, MongoDB, Redis, Valkey, and SQLite or files in a volume. Traffic repeats at most {count} writes',
    'Le projet n’a aucun stockage qu’Orrery sache restaurer : aucune donnée n’est donc comparée. Il prend en charge PostgreSQL, MySQL, MariaDB, MongoDB, Redis, Valkey, ainsi que SQLite et les fichiers d’un volume. Le trafic répète au plus {count} écritures',
    'El proyecto no tiene ningún almacén que Orrery pueda restaurar, así que no se comparan datos. Admite PostgreSQL, MySQL, MariaDB, MongoDB, Redis, Valkey, y SQLite o archivos en un volumen. El tráfico repite como máximo {count} escrituras',
  ],
  'resilience.note.in-place': [
    'This run tested outages in place. It sent no write, and judged no data',
    'Cette exécution a testé des pannes sur le projet lui-même. Elle n’a envoyé aucune écriture, ni évalué aucune donnée',
    'Esta ejecución probó caídas en el propio proyecto. No envió ninguna escritura, ni evaluó ningún dato',
  ],
  'resilience.write.untested.failed': [
    'without a fault it got {status, select, none {no response} other {status {status}}}',
    'sans panne, elle a reçu {status, select, none {aucune réponse} other {le statut {status}}}',
    'sin fallo recibió {status, select, none {ninguna respuesta} other {el estado {status}}}',
  ],
  'resilience.write.untested.ignored': [
    'it changed {names} in the smoke test, and nothing when repeated; the application may remember it in memory',
    'elle a modifié {names} dans le test, et rien une fois répétée ; l’application s’en souvient peut-être en mémoire',
    'cambió {names} en la prueba, y nada al repetirse; quizá la aplicación la recuerde en memoria',
  ],
  'resilience.write.untested.query': [
    'it only reads, or writes where Orrery does not look',
    'elle ne fait que lire, ou écrit là où Orrery ne regarde pas',
    'solo lee, o escribe donde Orrery no mira',
  ],
  'resilience.write.untested.nothing': [
    'it changes nothing that can be compared{names, select, none {} other { (what it changes in {names} varies)}}',
    'elle ne modifie rien de comparable{names, select, none {} other { (ce qu’elle modifie dans {names} varie)}}',
    'no cambia nada comparable{names, select, none {} other { (lo que cambia en {names} varía)}}',
  ],
  'resilience.write.untested.large': [
    'it changes more than {limit} rows',
    'elle modifie plus de {limit} lignes',
    'cambia más de {limit} filas',
  ],
  'resilience.write.untested.limit': [
    'a run tests at most {limit} writes',
    'un test couvre au plus {limit} écritures',
    'una prueba cubre como máximo {limit} escrituras',
  ],
  'resilience.write.untested.error': [
    'an experiment failed: {reason}',
    'une expérience a échoué : {reason}',
    'un experimento falló: {reason}',
  ],
  'resilience.write.unheld': [
    'SQLite holds a request only at its first statement, and this write’s changes come later or in a job',
    'SQLite ne retient une requête qu’à sa première instruction, et les modifications de cette écriture viennent plus tard ou dans un job',
    'SQLite solo retiene una petición en su primera sentencia, y los cambios de esta escritura llegan después o en un trabajo',
  ],
  'resilience.write.unmanaged': [
    'neither compared nor restored, because a running program keeps a store of its own there: {names}',
    'ni comparés ni restaurés, car un programme en cours y tient son propre stockage : {names}',
    'ni se comparan ni se restauran, porque un programa en ejecución guarda ahí su propio almacén: {names}',
  ],
  'resilience.write.command-failed': [
    'The smoke test {failure}. Only the writes that it completed were tested',
    'Le test de fumée a échoué ({failure}). Seules les écritures qu’il a menées à bien ont été testées',
    'La prueba de humo ha fallado ({failure}). Solo se probaron las escrituras que completó',
  ],
  'resilience.write.untracked': [
    'The changes in {service} are neither compared nor undone: {cause}',
    'Les modifications de {service} ne sont ni comparées ni annulées : {cause}',
    'Los cambios en {service} no se comparan ni se deshacen: {cause}',
  ],
  'resilience.write.one-client': [
    'not raced with every kind of second client, because the application refused one: {request}',
    'pas d’essai avec chaque type de second client, car l’application en a refusé un : {request}',
    'no se probó con cada tipo de segundo cliente, porque la aplicación rechazó uno: {request}',
  ],
  'resilience.write.one-user': [
    '{count, plural, one {# write was} other {# writes were}} not raced between two users. Let the smoke test sign up a user, or log in two',
    '{count, plural, one {# écriture n’a pas été essayée} other {# écritures n’ont pas été essayées}} avec deux utilisateurs. Faites inscrire un utilisateur par le test, ou en connecter deux',
    '{count, plural, one {# escritura no se probó} other {# escrituras no se probaron}} con dos usuarios. Haga que la prueba registre un usuario, o inicie sesión con dos',
  ],
  'resilience.write.unrestored': [
    'not raced with other texts or records, because of state in files or memory: {request}',
    'pas d’essai avec d’autres textes ou enregistrements, à cause d’un état dans des fichiers ou en mémoire : {request}',
    'no se probó con otros textos o registros, por un estado en archivos o en memoria: {request}',
  ],
  'resilience.write.fixed-limit': [
    'a stored number that may be a limit could not be lowered, so its last item was not raced for. Let the smoke test create a small limit: {request}',
    'un nombre enregistré, peut-être une limite, n’a pas pu être abaissé ; sa dernière unité n’a donc pas été disputée. Faites créer une petite limite par le test : {request}',
    'no se pudo reducir un número guardado que puede ser un límite, así que no se compitió por su última unidad. Haga que la prueba cree un límite pequeño: {request}',
  ],
  'resilience.write.late': [
    'background writes of the smoke test that were not tested, because they are timers, come too late or follow no repeat: {names}',
    'écritures d’arrière-plan du test de fumée non testées, car elles sont périodiques, trop tardives ou ne suivent aucune répétition : {names}',
    'escrituras en segundo plano de la prueba de humo sin probar, porque son periódicas, llegan demasiado tarde o no siguen a ninguna repetición: {names}',
  ],
  'resilience.write.slow-worker': [
    'the jobs of {service} were not tested, because it pauses for more than 11 s between polls. It ran only to repair wrong outcomes. Shorten that pause for the test',
    'les tâches de {service} n’ont pas été testées, car il attend plus de 11 s entre deux interrogations. Il n’a servi qu’à réparer les résultats faux. Réduisez cette attente pour le test',
    'las tareas de {service} no se probaron, porque espera más de 11 s entre consultas. Solo se ejecutó para reparar resultados erróneos. Acorte esa espera para la prueba',
  ],
  'resilience.write.refused': [
    'not tested, because it did not succeed in the smoke test: {names}',
    'non testé, faute d’avoir réussi dans le test de fumée : {names}',
    'sin probar, porque no tuvo éxito en la prueba de humo: {names}',
  ],
  'resilience.write.throttled': [
    '{service} has responded with 429, and each such request is sent again for up to 90 s. Raise its rate limit for the test',
    '{service} a répondu 429, et chaque requête ainsi refusée est renvoyée pendant 90 s au plus. Relevez sa limite de débit pour le test',
    '{service} respondió con 429, y cada petición así rechazada se reenvía durante hasta 90 s. Suba su límite de frecuencia para la prueba',
  ],
  'resilience.write.disguised': [
    'a response with a success status was taken for a failure, because it had another message: {names}. A client that reads only the status would lose that write',
    'une réponse avec un statut de succès a été prise pour un échec, car elle portait un autre message : {names}. Un client qui ne lit que le statut perdrait cette écriture',
    'una respuesta con estado de éxito se tomó por un fallo, porque llevaba otro mensaje: {names}. Un cliente que solo lea el estado perdería esa escritura',
  ],
  'resilience.write.short-lived': [
    'not compared, because reads rewrite them as they do sessions and caches: {names}',
    'non comparées, car les lectures les réécrivent comme des sessions et des caches : {names}',
    'sin comparar, porque las lecturas las reescriben como a sesiones y cachés: {names}',
  ],
  'resilience.write.uncompared': [
    'a defect in these tables can pass, because their rows differ even without a fault: {names}. If a timer writes there, turn it off for the test',
    'un défaut dans ces tables peut passer, car leurs lignes diffèrent même sans panne : {names}. Si une tâche périodique y écrit, désactivez-la pour le test',
    'un defecto en estas tablas puede pasar, porque sus filas difieren incluso sin fallos: {names}. Si una tarea periódica escribe ahí, desactívela para la prueba',
  ],
  'resilience.write.varying': [
    'no fault could be aimed at {names}, whose text differs in each request',
    'aucune panne n’a pu viser {names}, dont le texte change à chaque requête',
    'ningún fallo pudo dirigirse a {names}, cuyo texto cambia en cada solicitud',
  ],
  'resilience.write.idle-edit': [
    'these only added a row to a table that many writes share, so their record may already have had those values: {names}. Let the smoke test send new ones',
    'ces requêtes n’ont ajouté qu’une ligne à une table commune à de nombreuses écritures ; leur enregistrement avait peut-être déjà ces valeurs : {names}. Faites-en envoyer de nouvelles au test de fumée',
    'estas solo añadieron una fila a una tabla común a muchas escrituras, así que su registro quizá ya tenía esos valores: {names}. Haga que la prueba de humo envíe otros nuevos',
  ],
  'resilience.write.logins': [
    'not tested, because it was taken for a login or a logout: {names}',
    'non testé, car pris pour une connexion ou une déconnexion : {names}',
    'sin probar, porque se tomó por un inicio o un cierre de sesión: {names}',
  ],
  'resilience.write.infallible': [
    'no statement could be made to fail in {names}, so an ignored error in a transaction can pass. This needs a login that may create triggers',
    'aucune instruction n’a pu être mise en échec dans {names} : une erreur ignorée dans une transaction peut donc passer. Il faut un compte autorisé à créer des déclencheurs',
    'no se pudo hacer fallar ninguna sentencia en {names}, así que un error ignorado en una transacción puede pasar. Hace falta un usuario que pueda crear disparadores',
  ],
  'resilience.write.one-session': [
    'a session serves one request at a time, and a second session did not work, so races can pass: {names}',
    'une session traite une requête à la fois, et une seconde session n’a pas fonctionné ; des accès concurrents peuvent donc passer : {names}',
    'una sesión atiende una solicitud a la vez, y una segunda sesión no funcionó, así que pueden pasar condiciones de carrera: {names}',
  ],
  'resilience.write.encrypted': [
    'transactions and jobs are not recognized under TLS: {names}. Turn it off for the test, as with sslmode=disable (PostgreSQL), ssl_disabled=True (PyMySQL) or sslMode=DISABLED (JDBC)',
    'transactions et tâches ne sont pas reconnues sous TLS : {names}. Désactivez-le pour le test, par exemple avec sslmode=disable (PostgreSQL), ssl_disabled=True (PyMySQL) ou sslMode=DISABLED (JDBC)',
    'las transacciones y tareas no se reconocen bajo TLS: {names}. Desactívelo para la prueba, por ejemplo con sslmode=disable (PostgreSQL), ssl_disabled=True (PyMySQL) o sslMode=DISABLED (JDBC)',
  ],
  'resilience.write.slow': [
    'put last, because it took far longer than the other writes; --skip leaves a write out: {names}',
    'reportée à la fin, car bien plus longue que les autres écritures ; --skip omet une écriture : {names}',
    'aplazada al final, porque tardó mucho más que las demás escrituras; --skip omite una escritura: {names}',
  ],
  'resilience.write.provisional': [
    'not confirmed, because the wait for a late job has not been reached',
    'non confirmé, car l’attente d’une tâche tardive n’a pas été atteinte',
    'sin confirmar, porque no se ha llegado a la espera de una tarea tardía',
  ],
  'resilience.write.scheduled': [
    'its job was still in {places}, to be retried after {time}; if that is longer than the wait, raise --arrival-timeout',
    'sa tâche était encore dans {places}, pour un nouvel essai après {time} ; si c’est plus long que l’attente, augmentez --arrival-timeout',
    'su tarea seguía en {places}, para reintentarse tras {time}; si supera la espera, aumente --arrival-timeout',
  ],
  'resilience.write.still-waiting': [
    '{edge} was still waiting after 11 s, so what follows its timeout was not seen',
    '{edge} attendait encore après 11 s : ce qui suit son timeout n’a pas été vu',
    '{edge} seguía esperando tras 11 s, así que no se vio lo que sigue a su timeout',
  ],
  'resilience.write.stopped-queue': [
    'its job in {names} was not tested, because the worker pauses for more than 11 s between polls',
    'sa tâche dans {names} n’a pas été testée, car le worker attend plus de 11 s entre deux relèves',
    'su tarea en {names} no se probó, porque el worker espera más de 11 s entre sondeos',
  ],
  'resilience.write.blind.job': [
    'its job ran in the smoke test, but not after a repeat; a broker may remember its id: {names}',
    'sa tâche a tourné dans le smoke test, mais pas après une répétition ; un broker retient peut-être son identifiant : {names}',
    'su tarea se ejecutó en el smoke test, pero no tras una repetición; un broker puede recordar su id: {names}',
  ],
  'resilience.write.ordered': [
    'overwrites the state of a later delivery if it arrives after that, which is a defect unless the sender keeps their order: {request}',
    'écrase l’état d’une livraison ultérieure si elle arrive après celle-ci, ce qui est un défaut sauf si l’expéditeur garantit leur ordre : {request}',
    'sobrescribe el estado de una entrega posterior si llega después de ella, lo que es un defecto salvo que el emisor mantenga su orden: {request}',
  ],
  'resilience.write.refetched': [
    'a late delivery copies its state from {service}, which Orrery cannot put back',
    'une livraison tardive copie son état depuis {service}, qu’Orrery ne peut pas rétablir',
    'una entrega tardía copia su estado de {service}, que Orrery no puede restaurar',
  ],
  'resilience.write.unguarded': [
    'a repeat of these requests moves an amount again, although their record already has its new state; unless that is intended, check the state first: {names}',
    'répétées, ces requêtes modifient de nouveau un montant alors que leur enregistrement a déjà son nouvel état ; si ce n’est pas voulu, vérifiez d’abord l’état : {names}',
    'al repetirse, estas peticiones cambian otra vez un importe aunque su registro ya tiene el nuevo estado; si no es intencionado, compruebe antes el estado: {names}',
  ],
  'resilience.write.status': [
    '{request} copes with a lost connection to {service}, but ends with wrong data if {command} gets status 503. Unless {service} never sends an error, check that status',
    '{request} supporte une connexion perdue vers {service}, mais laisse des données incorrectes si {command} reçoit le statut 503. Vérifiez ce statut, sauf si {service} ne renvoie jamais d’erreur',
    '{request} soporta una conexión perdida con {service}, pero deja datos incorrectos si {command} recibe el estado 503. Compruebe ese estado, salvo que {service} nunca devuelva un error',
  ],
  'resilience.write.no-reference': [
    'its requests could not be sent in turn, so a race has nothing to be compared with',
    'ses requêtes n’ont pas pu être envoyées tour à tour : il n’y a rien à quoi comparer une concurrence',
    'sus peticiones no se pudieron enviar por turnos, así que no hay con qué comparar una carrera',
  ],
  'resilience.write.other-stays': [
    'one weak spot is gone, and another is still there',
    'un point faible a disparu, et un autre est toujours là',
    'un punto débil ha desaparecido, y otro sigue ahí',
  ],
  'resilience.write.unfinished': [
    'the run ended before this check did',
    'l’essai s’est terminé avant cette vérification',
    'la prueba terminó antes que esta comprobación',
  ],
  'resilience.write.unfinished.cut': [
    'the run ended before this check did; not yet cut: {names}',
    'l’exécution a pris fin avant cette vérification ; pas encore coupé : {names}',
    'la ejecución terminó antes que esta comprobación; aún sin cortar: {names}',
  ],
  'resilience.write.unreached.writes': [
    '{count, plural, one {# write was} other {# writes were}} not reached: {names}',
    '{count, plural, one {# écriture non atteinte} other {# écritures non atteintes}} : {names}',
    '{count, plural, one {# escritura no alcanzada} other {# escrituras no alcanzadas}}: {names}',
  ],
  'resilience.write.unreached': [
    'Not reached: {fault} of {names}',
    'Non atteint : {fault} pour {names}',
    'No alcanzado: {fault} para {names}',
  ],
  'resilience.write.stranded': [
    'no response within {time} after one of its calls was cut, which counts as a failure: {request}',
    'aucune réponse en {time} après la coupure d’un de ses appels, ce qui compte comme un échec : {request}',
    'sin respuesta en {time} tras cortar una de sus llamadas, lo que cuenta como un fallo: {request}',
  ],
  'resilience.write.unprepared': [
    '{request} was not raced against {other}, because an earlier step of one of them was refused',
    '{request} n’a pas été envoyée en même temps que {other}, car une étape antérieure de l’une a été refusée',
    '{request} no se envió a la vez que {other}, porque se rechazó un paso anterior de una de ellas',
  ],
  'resilience.write.pairs-left-out': [
    'Pairs that share a table and were left out: {count}. --write chooses among them',
    'Paires qui partagent une table et n’ont pas été essayées : {count}. --write permet de choisir',
    'Pares que comparten una tabla y se omitieron: {count}. --write permite elegir',
  ],
  'resilience.write.restarted': [
    '{service} did not work after an experiment, and was restarted',
    '{service} ne fonctionnait plus après une expérience, et a été redémarré',
    '{service} no funcionaba tras un experimento y se reinició',
  ],
  'resilience.write.exited': [
    '{service} exited by itself during an experiment. The verdicts on writes assume that it is restarted',
    '{service} s’est arrêté de lui-même pendant une expérience. Les verdicts sur les écritures supposent qu’il est redémarré',
    '{service} terminó por sí solo durante un experimento. Los veredictos sobre las escrituras suponen que se reinicia',
  ],
  'resilience.write.expiring': [
    'not sent during the outages, because its signature would expire, and Orrery could not sign it again: {names}',
    'non envoyé pendant les pannes, car sa signature expirerait et Orrery n’a pas pu la renouveler : {names}',
    'no se envió durante las caídas, porque su firma caducaría y Orrery no pudo renovarla: {names}',
  ],
  'resilience.write.no-outages': [
    '{faults} did not run: {reason}',
    '{faults} n’a pas été exécuté : {reason}',
    '{faults} no se ejecutó: {reason}',
  ],
  'resilience.write.headline': [
    '{tested} of {count, plural, one {# write} other {# writes}} tested on a copy of {project}',
    '{tested} sur {count, plural, one {# écriture testée} other {# écritures testées}} sur une copie de {project}',
    '{tested} de {count, plural, one {# escritura probada} other {# escrituras probadas}} en una copia de {project}',
  ],
};
