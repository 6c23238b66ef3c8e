/** The names and the general advice of the weak spots in data. */
import type { Text } from '../../../shared/texts.ts';

export const dataTexts: Record<string, Text> = {
  'resilience.title.false-success': ['False success', 'Faux succès', 'Éxito falso'],
  'resilience.kind.false-success': [
    'succeeds without its write',
    'réussit sans son écriture',
    'tiene éxito sin su escritura',
  ],
  'resilience.remedy.false-success': [
    'Pass the error on to the client, or keep the write and repeat it later.',
    'Transmettez l’erreur au client, ou conservez l’écriture pour la répéter plus tard.',
    'Transmita el error al cliente, o conserve la escritura y repítala más tarde.',
  ],
  'resilience.title.lost-work': ['Lost or stuck work', 'Travail perdu ou bloqué', 'Trabajo perdido o atascado'],
  'resilience.kind.lost-work': ['loses work', 'perd du travail', 'pierde trabajo'],
  'resilience.remedy.lost-work': [
    'Store the job in the same transaction as the write (an outbox), or fail the request. Acknowledge a job only when it is done, retry it after an error, and keep it in a store that survives a restart.',
    'Stockez la tâche dans la même transaction que l’écriture (outbox), ou faites échouer la requête. N’acquittez une tâche qu’une fois terminée, réessayez-la après une erreur, et conservez-la dans un stockage qui survit à un redémarrage.',
    'Guarde la tarea en la misma transacción que la escritura (outbox), o haga fallar la petición. Confirme una tarea solo cuando termine, reinténtela tras un error, y consérvela en un almacén que sobreviva a un reinicio.',
  ],
  'resilience.title.partial-write': ['Partial write', 'Écriture partielle', 'Escritura parcial'],
  'resilience.kind.partial-write': [
    'stores half a write',
    'stocke une écriture à moitié',
    'guarda una escritura a medias',
  ],
  'resilience.remedy.partial-write': [
    'Make the writes in one transaction. If they go to different stores, commit one together with a record of the other (an outbox), and deliver that later.',
    'Faites les écritures dans une seule transaction. Si elles vont dans des stockages différents, validez l’une avec une trace de l’autre (outbox), et livrez celle-ci plus tard.',
    'Haga las escrituras en una sola transacción. Si van a almacenes distintos, confirme una junto con un registro de la otra (outbox), y entregue esta más tarde.',
  ],
  'resilience.title.repeated-write': ['Repeated write', 'Écriture répétée', 'Escritura repetida'],
  'resilience.kind.repeated-write': ['writes twice', 'écrit deux fois', 'escribe dos veces'],
  'resilience.remedy.repeated-write': [
    'Give the write an idempotency key before its first attempt, and let a unique constraint reject the second copy. A message or a job may always arrive twice, so keep resending those, and make the consumer idempotent.',
    'Donnez à l’écriture une clé d’idempotence avant sa première tentative, et laissez une contrainte d’unicité rejeter la seconde copie. Un message ou une tâche peut toujours arriver deux fois : continuez à les renvoyer, et rendez le consommateur idempotent.',
    'Dé a la escritura una clave de idempotencia antes del primer intento, y deje que una restricción de unicidad rechace la segunda copia. Un mensaje o una tarea siempre puede llegar dos veces: siga reenviándolos, y haga idempotente al consumidor.',
  ],
  'resilience.title.race': ['Race condition', 'Situation de concurrence', 'Condición de carrera'],
  'resilience.kind.race': ['has a race', 'a une situation de concurrence', 'tiene una condición de carrera'],
  'resilience.remedy.race': [
    'Make the read and the write one atomic step: with a unique constraint, a conditional update, or a lock that all replicas share.',
    'Rendez la lecture et l’écriture atomiques : par une contrainte d’unicité, une mise à jour conditionnelle, ou un verrou commun à toutes les répliques.',
    'Haga de la lectura y la escritura un paso atómico: con una restricción de unicidad, una actualización condicional o un bloqueo común a todas las réplicas.',
  ],
  'resilience.note.data-untested': [
    'Not tested: what {names} stored. Traffic shows only how the services cope, and no experiment compared the data',
    'Non testé : ce que {names} a stocké. Le trafic montre seulement comment les services tiennent, et aucune expérience n’a comparé les données',
    'Sin probar: lo que guardó {names}. El tráfico solo muestra cómo resisten los servicios, y ningún experimento comparó los datos',
  ],
  'resilience.note.reads-untested': [
    'Not tested: the data that only --read shows. Orrery compares only stores that it can restore',
    'Non testé : les données que seul --read montre. Orrery ne compare que les stockages qu’il peut restaurer',
    'Sin probar: los datos que solo muestra --read. Orrery solo compara los almacenes que puede restaurar',
  ],
  'resilience.unconfirmed.data': [
    'traffic does not test stored data; test the write itself on a copy',
    'le trafic ne teste pas les données stockées ; testez l’écriture elle-même sur une copie',
    'el tráfico no prueba los datos guardados; pruebe la propia escritura en una copia',
  ],
};
