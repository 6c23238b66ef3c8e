/** What a report says about a database replica that lags, and about a job that runs on every replica of a service. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const replicaTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.seen.lag': [
    '{request} reads its own write from a replica that lags, and responds with {status}{places, select, none { instead of its normal response} other { with another outcome in {places}}}',
    '{request} lit sa propre écriture sur un réplica en retard, et répond {status}{places, select, none { au lieu de sa réponse normale} other { avec un autre résultat dans {places}}}',
    '{request} lee su propia escritura de una réplica retrasada, y responde {status}{places, select, none { en lugar de su respuesta normal} other { con otro resultado en {places}}}',
  ],
  'resilience.write.when.lag': [
    'replication is delayed while {edge} runs {command}{previous, select, none {} other {, after {previous}}}',
    'la réplication est retardée pendant que {edge} exécute {command}{previous, select, none {} other {, après {previous}}}',
    'la replicación se retrasa mientras {edge} ejecuta {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.fix.lag': [
    'A replica may not have the write yet. Read from the primary after a write, in the request and in its jobs, or use the row that the write returns.',
    'Un réplica peut ne pas avoir encore l’écriture. Lisez sur le primaire après une écriture, dans la requête et dans ses tâches, ou utilisez la ligne que l’écriture renvoie.',
    'Puede que una réplica aún no tenga la escritura. Lea del primario tras una escritura, en la petición y en sus trabajos, o use la fila que devuelve la escritura.',
  ],
  'resilience.write.seen.replicas': [
    'The job of {request} runs on several replicas, and changes {places} more often than with one',
    'La tâche de {request} s’exécute sur plusieurs réplicas, et modifie {places} plus souvent qu’avec un seul',
    'El trabajo de {request} se ejecuta en varias réplicas, y cambia {places} más veces que con una',
  ],
  'resilience.write.when.replicas': [
    'one replica of {service} waits before {command} while the others run',
    'un réplica de {service} attend avant {command} pendant que les autres s’exécutent',
    'una réplica de {service} espera antes de {command} mientras las demás se ejecutan',
  ],
  'resilience.write.fix.replicas': [
    'Let only one replica take each piece of work: claim its row (UPDATE … RETURNING, or SELECT … FOR UPDATE SKIP LOCKED), hold an advisory lock for the run, or consume through a queue or a consumer group.',
    'Ne laissez qu’un réplica prendre chaque travail : réservez sa ligne (UPDATE … RETURNING, ou SELECT … FOR UPDATE SKIP LOCKED), tenez un verrou consultatif pendant l’exécution, ou consommez par une file ou un groupe de consommateurs.',
    'Deje que solo una réplica tome cada trabajo: reserve su fila (UPDATE … RETURNING, o SELECT … FOR UPDATE SKIP LOCKED), mantenga un bloqueo consultivo durante la ejecución, o consuma mediante una cola o un grupo de consumidores.',
  ],
  'resilience.write.alone': [
    'The outcome of {request} depends on the number of replicas, so its other checks ran with one replica of {names}',
    'Le résultat de {request} dépend du nombre de réplicas ; ses autres vérifications ont donc utilisé un seul réplica de {names}',
    'El resultado de {request} depende del número de réplicas, así que sus demás comprobaciones usaron una sola réplica de {names}',
  ],
  'resilience.write.untested.alone': [
    'several replicas of {names} run its job, and with one replica the job did not run',
    'plusieurs réplicas de {names} exécutent sa tâche, et avec un seul elle ne s’est pas exécutée',
    'varias réplicas de {names} ejecutan su trabajo, y con una sola no se ejecutó',
  ],
};
