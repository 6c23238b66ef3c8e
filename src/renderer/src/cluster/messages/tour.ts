import type { Messages } from '../../shared/messages/i18n.ts';

export const tour = {
  'tour.title': ['Quick tour', 'Visite guidée', 'Visita guiada'],
  'tour.of': ['{step} of {all}', '{step} sur {all}', '{step} de {all}'],
  'tour.do': ['Run step', 'Exécuter', 'Ejecutar'],
  'tour.watch': ['Watch', 'Regardez', 'Observe'],
  'tour.skip': ['Skip the tour', 'Passer la visite', 'Omitir la visita'],
  'tour.close': ['Close the tour', 'Fermer la visite', 'Cerrar la visita'],
  'tour.spawn': ['Spawn a worker.', 'Lancez un worker.', 'Lance un worker.'],
  'tour.spawn-why': [
    'It starts, joins the master and sends a heartbeat every second.',
    'Il démarre, rejoint le master et envoie un battement chaque seconde.',
    'Arranca, se une al master y envía un latido cada segundo.',
  ],
  'tour.load': ['Generate some load.', 'Générez de la charge.', 'Genere carga.'],
  'tour.load-why': [
    'Clients send 20 tasks per second. The master balances them across the workers.',
    'Les clients envoient 20 tâches par seconde. Le master les répartit entre les workers.',
    'Los clientes envían 20 tareas por segundo. El master las reparte entre los workers.',
  ],
  'tour.kill': ['Kill the busiest worker.', 'Tuez le worker le plus occupé.', 'Mate al worker más ocupado.'],
  'tour.kill-why': [
    'SIGKILL, with no graceful shutdown. Its tasks are reassigned to the other workers: watch their edges grow. No task is lost.',
    'SIGKILL, sans arrêt propre. Ses tâches passent aux autres workers : regardez leurs liens grossir. Aucune tâche n’est perdue.',
    'SIGKILL, sin cierre ordenado. Sus tareas pasan a los otros workers: vea cómo crecen sus enlaces. No se pierde ninguna tarea.',
  ],
  'tour.traffic-moved': ['Its traffic moves to {to}.', 'Son trafic passe à {to}.', 'Su tráfico pasa a {to}.'],
  'tour.partition': ['Isolate a datanode.', 'Isolez un datanode.', 'Aísle un datanode.'],
  'tour.partition-why': [
    'It keeps running, but its heartbeats are dropped. Watch suspicion rise until the headnode declares it dead.',
    'Il continue de tourner, mais ses battements sont perdus. La suspicion monte jusqu’à ce que le headnode le déclare mort.',
    'Sigue funcionando, pero sus latidos se pierden. La sospecha crece hasta que el headnode lo declara muerto.',
  ],
  'tour.heal': ['Heal all.', 'Réparez tout.', 'Repárelo todo.'],
  'tour.heal-why': [
    'Traffic resumes and the datanode rejoins. Every node then verifies that the fault is cleared.',
    'Les messages passent à nouveau et le datanode revient. Chaque nœud vérifie ensuite qu’il ne reste rien de la panne.',
    'Los mensajes vuelven a pasar y el datanode se reincorpora. Después, cada nodo comprueba que no queda nada del fallo.',
  ],
  'tour.resilience': [
    'Next: test an application',
    'Ensuite : tester une application',
    'Siguiente: probar una aplicación',
  ],
  'tour.over': [
    'All replicas are restored.',
    'Toutes les répliques sont restaurées.',
    'Todas las réplicas están restauradas.',
  ],
  'tour.over-why': [
    'Finish undoes what Run step did. Then break anything you like: right-click a node or an edge.',
    '« Terminer » annule ce qu’a fait « Exécuter ». Cassez ensuite ce que vous voulez : clic droit sur un nœud ou un lien.',
    '«Terminar» deshace lo que hizo «Ejecutar». Luego rompa lo que quiera: clic derecho en un nodo o un enlace.',
  ],
  'tour.finish': ['Finish', 'Terminer', 'Terminar'],
  'tour.repair': [
    'Kill a datanode and watch the repair.',
    'Tuez un datanode et regardez la réparation.',
    'Mate un datanode y vea la reparación.',
  ],
  'tour.repair-why': [
    'Records are split into shards, and each shard has three replicas. Lost replicas are rebuilt on the other datanodes.',
    'Les enregistrements sont répartis en shards, et chaque shard a trois répliques. Les répliques perdues sont recréées sur les autres datanodes.',
    'Los registros se reparten en shards, y cada shard tiene tres réplicas. Las réplicas perdidas se recrean en los otros datanodes.',
  ],
  'tour.repair-room': [
    'To make room for them, spawn {count, plural, one {# more datanode} other {# more datanodes}}.',
    'Pour leur faire de la place, lancez {count, plural, one {# datanode} other {# datanodes}} de plus.',
    'Para hacerles sitio, lance {count, plural, one {# datanode} other {# datanodes}} más.',
  ],
  'tour.repair-wait': [
    'Waiting until every shard has all its replicas.',
    'En attente de toutes les répliques de chaque shard.',
    'Esperando a que cada shard tenga todas sus réplicas.',
  ],
  'tour.repair-records': [
    'This step stores {count} sample records and deletes them afterwards.',
    'Cette étape stocke {count} enregistrements d’exemple, puis les supprime.',
    'Este paso guarda {count} registros de ejemplo y después los borra.',
  ],
  'tour.what-happened': ['What happened to {node}?', 'Qu’est-il arrivé à {node} ?', '¿Qué le pasó a {node}?'],
} satisfies Messages;
