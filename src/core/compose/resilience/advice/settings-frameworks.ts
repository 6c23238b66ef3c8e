/** The settings of connection pools, application servers and job queues, which add to those of the driver. */
import type { Text } from '../../../shared/texts.ts';
import { joinNotes, queryTimeout, timeout, type Framework, type Setting } from './settings-entry.ts';

const SQL = ['postgres', 'mysql'];
const SQLALCHEMY_DOCS = 'https://docs.sqlalchemy.org/en/20/core';

const WAITS_A_MINUTE: Text = [
  'by default, a request waits 60 s for a connection',
  'par défaut, une requête attend une connexion pendant 60 s',
  'por defecto, una petición espera 60 s una conexión',
];

const POOLS: Framework[] = [
  {
    id: 'sequelize',
    name: 'Sequelize',
    marker: /^node_modules\/sequelize$/,
    replacesPool: true,
    settings: [
      timeout(
        SQL,
        'pool: { acquire: {5000 ms to connect} }',
        'https://sequelize.org/docs/v6/other-topics/connection-pool/',
        WAITS_A_MINUTE,
      ),
    ],
  },
  {
    id: 'knex',
    name: 'Knex',
    marker: /^node_modules\/knex$/,
    replacesPool: true,
    settings: [
      queryTimeout(
        'mysql',
        "afterCreate: (c, done) => { c.stream.setTimeout({5000 ms}, () => c.stream.destroy(new Error('timeout'))); done(); }",
        'https://knexjs.org/guide/#aftercreate',
        [
          'in pool, for mysql2; a query’s timeout() does not cover BEGIN and COMMIT',
          'dans pool, pour mysql2 ; le timeout() d’une requête ne couvre ni BEGIN ni COMMIT',
          'en pool, para mysql2; el timeout() de una consulta no cubre BEGIN ni COMMIT',
        ],
      ),
      timeout(
        SQL,
        'acquireConnectionTimeout: {5000 ms to connect}',
        'https://knexjs.org/guide/#acquireconnectiontimeout',
        WAITS_A_MINUTE,
      ),
    ],
  },
  {
    id: 'hikaricp',
    name: 'HikariCP',
    marker: /HikariCP.*\.jar$/,
    settings: [
      // Whole seconds, because HikariCP refuses to start with less than 250 ms.
      timeout(
        SQL,
        'connectionTimeout={5 s to connect}000, validationTimeout=500',
        'https://github.com/brettwooldridge/HikariCP#frequently-used',
        [
          'in Spring Boot, under spring.datasource.hikari; by default, a request waits 30 s for a connection',
          'dans Spring Boot, sous spring.datasource.hikari ; par défaut, une requête attend une connexion pendant 30 s',
          'en Spring Boot, bajo spring.datasource.hikari; por defecto, una petición espera 30 s una conexión',
        ],
      ),
    ],
  },
  {
    id: 'sqlalchemy',
    name: 'SQLAlchemy',
    // Its compiled extension, as versions 1.4, 2.0 and 2.1 name it.
    marker: /^(?:cimmutabledict|immutabledict|_immutabledict_cy)\.cpython/,
    settings: [
      timeout(
        SQL,
        'pool_timeout={5 s to connect}',
        `${SQLALCHEMY_DOCS}/engines.html#sqlalchemy.create_engine.params.pool_timeout`,
        [
          'in create_engine; by default, a request waits 30 s for a connection',
          'dans create_engine ; par défaut, une requête attend une connexion pendant 30 s',
          'en create_engine; por defecto, una petición espera 30 s una conexión',
        ],
      ),
      {
        ...timeout(
          ['postgres'],
          'context.connection.connection.driver_connection.terminate()',
          `${SQLALCHEMY_DOCS}/events.html#sqlalchemy.events.DialectEvents.handle_error`,
          [
            'in a handle_error listener on engine.sync_engine, if context.connection is set and context.original_exception is a TimeoutError',
            'dans un écouteur handle_error sur engine.sync_engine, si context.connection existe et que context.original_exception est une TimeoutError',
            'en un listener handle_error de engine.sync_engine, si context.connection existe y context.original_exception es un TimeoutError',
          ],
        ),
        evidence: /pgproto/,
      },
    ],
  },
];

/** With libpq, only a limit on the whole request ends a wait for a hung server. */
const requestLimit = (code: string, docs: string, note: Text): Setting => ({
  ...timeout(['postgres'], code, docs, note),
  evidence: /libpq/,
});

const SERVERS: Framework[] = [
  {
    id: 'gunicorn',
    name: 'Gunicorn',
    marker: /^gunicorn$/,
    settings: [
      requestLimit('--timeout 10', 'https://gunicorn.org/reference/settings/#timeout', [
        'replaces a stuck sync worker, but does not help with threads. It must exceed the slowest request and the application’s start',
        'remplace un worker sync bloqué, mais n’aide pas avec des threads. Il doit dépasser la requête la plus lente et le démarrage de l’application',
        'reemplaza un worker sync bloqueado, pero no ayuda con hilos. Debe superar la petición más lenta y el arranque de la aplicación',
      ]),
    ],
  },
  {
    id: 'rack',
    name: 'Rails and Rack',
    marker: /^(?:puma|unicorn(?:_rails)?)$/,
    settings: [
      requestLimit('RACK_TIMEOUT_SERVICE_TIMEOUT=10', 'https://github.com/zombocom/rack-timeout', [
        'with the rack-timeout gem. It interrupts a request anywhere, so it must exceed the slowest one',
        'avec la gem rack-timeout. Il interrompt une requête n’importe où, et doit donc dépasser la plus lente',
        'con la gema rack-timeout. Interrumpe una petición en cualquier punto, así que debe superar la más lenta',
      ]),
    ],
  },
];

const RUNS_TWICE: Text = [
  'a job can then run twice, so make it idempotent',
  'une tâche peut alors s’exécuter deux fois, et doit donc être idempotente',
  'una tarea puede entonces ejecutarse dos veces, así que debe ser idempotente',
];
const WHEN_ADDING: Text = ['where the job is added', 'là où la tâche est ajoutée', 'donde se añade la tarea'];
const AT_SIGTERM: Text = [
  'on SIGTERM, before exiting, with a stop_grace_period that exceeds the longest job',
  'sur SIGTERM, avant de quitter, avec un stop_grace_period qui dépasse la plus longue tâche',
  'al recibir SIGTERM, antes de salir, con un stop_grace_period que supere la tarea más larga',
];

/** Keeps a job whose worker is stopped or killed (`service`), whose call fails (`connection`), or both (null). */
const keepsJobs = (subject: Setting['subject'] | null, code: string, docs: string, note: Text): Setting => ({
  topics: ['lost-work'],
  protocols: [],
  ...(subject && { subject }),
  code,
  note,
  docs,
});

const CELERY_DOCS = 'https://docs.celeryq.dev/en/stable';
const PG_BOSS_DOCS = 'https://github.com/timgit/pg-boss/tree/master/docs/api';

export const JOB_QUEUES: Framework[] = [
  {
    id: 'celery-tasks',
    name: 'Celery',
    marker: /^celeryd?$/,
    settings: [
      keepsJobs(
        'service',
        'task_acks_late = True; task_reject_on_worker_lost = True',
        `${CELERY_DOCS}/userguide/configuration.html#task-acks-late`,
        joinNotes(RUNS_TWICE, [
          'one that always crashes its process returns forever',
          'celle qui fait toujours planter son processus revient sans fin',
          'la que siempre tumba su proceso vuelve sin fin',
        ]),
      ),
      {
        ...keepsJobs(
          'service',
          "broker_transport_options = {'visibility_timeout': 2 * longest_task_s}",
          `${CELERY_DOCS}/getting-started/backends-and-brokers/redis.html#visibility-timeout`,
          [
            'a Redis broker returns a killed worker’s tasks only after this time, by default an hour. A task, countdown or ETA that takes longer runs again and again',
            'un broker Redis ne rend les tâches d’un worker tué qu’après ce délai, une heure par défaut. Une tâche, un countdown ou un ETA plus long s’exécute sans cesse',
            'un broker Redis solo devuelve las tareas de un worker matado tras este tiempo, una hora por defecto. Una tarea, un countdown o un ETA más largo se ejecuta una y otra vez',
          ],
        ),
        protocols: ['redis'],
        // Beside RabbitMQ, Redis is only the result backend or a cache.
        unlessUses: 'amqp',
      },
      keepsJobs(
        'connection',
        '@app.task(autoretry_for=(Exception,), retry_backoff=True, max_retries=10)',
        `${CELERY_DOCS}/userguide/tasks.html#automatic-retry-for-known-exceptions`,
        joinNotes(['on the failing task', 'sur la tâche qui échoue', 'en la tarea que falla'], RUNS_TWICE),
      ),
    ],
  },
  {
    id: 'bullmq',
    name: 'BullMQ',
    marker: /^node_modules\/bullmq$/,
    settings: [
      keepsJobs(
        'service',
        'await worker.close()',
        'https://docs.bullmq.io/guide/workers/graceful-shutdown',
        joinNotes(AT_SIGTERM, [
          'after a kill, a job returns as stalled within about a minute, but only maxStalledCount times (default 1)',
          'après un kill, une tâche revient comme « stalled » en une minute environ, mais seulement maxStalledCount fois (1 par défaut)',
          'tras un kill, una tarea vuelve como «stalled» en un minuto aproximadamente, pero solo maxStalledCount veces (1 por defecto)',
        ]),
      ),
      keepsJobs(
        null,
        "attempts: 10, backoff: { type: 'exponential', delay: 1000 }",
        'https://docs.bullmq.io/guide/retrying-failing-jobs',
        joinNotes(WHEN_ADDING, RUNS_TWICE),
      ),
    ],
  },
  {
    id: 'pg-boss',
    name: 'pg-boss',
    marker: /^node_modules\/pg-boss$/,
    settings: [
      keepsJobs(
        'service',
        'await boss.stop({ graceful: true })',
        `${PG_BOSS_DOCS}/ops.md`,
        joinNotes(AT_SIGTERM, [
          'before version 10, it returns early: await the stopped event',
          'avant la version 10, l’appel revient trop tôt : attendez l’événement stopped',
          'antes de la versión 10, vuelve demasiado pronto: espere el evento stopped',
        ]),
      ),
      keepsJobs(
        null,
        'retryLimit: 10, retryDelay: 1, retryBackoff: true',
        `${PG_BOSS_DOCS}/jobs.md`,
        joinNotes(joinNotes(WHEN_ADDING, RUNS_TWICE), [
          'a killed worker’s job is retried only after expireInSeconds, by default 15 minutes',
          'la tâche d’un worker tué n’est reprise qu’après expireInSeconds, 15 minutes par défaut',
          'la tarea de un worker matado solo se reintenta tras expireInSeconds, 15 minutos por defecto',
        ]),
      ),
    ],
  },
  {
    id: 'rq',
    name: 'RQ',
    marker: /^rq(?:worker)?$|^rq:worker/,
    settings: [
      keepsJobs(
        null,
        'retry=Retry(max=5, interval=[1, 5, 30])',
        'https://python-rq.org/docs/exceptions/#retrying-failed-jobs',
        joinNotes(joinNotes(WHEN_ADDING, RUNS_TWICE), [
          'intervals need rq worker --with-scheduler, and a killed worker’s job is retried only at a later cleanup',
          'les intervalles exigent rq worker --with-scheduler, et la tâche d’un worker tué n’est reprise qu’à un nettoyage ultérieur',
          'los intervalos requieren rq worker --with-scheduler, y la tarea de un worker matado solo se reintenta en una limpieza posterior',
        ]),
      ),
    ],
  },
  {
    id: 'sidekiq',
    name: 'Sidekiq',
    marker: /^sidekiq$/,
    settings: [
      keepsJobs('service', 'stop_grace_period: 30s', 'https://github.com/sidekiq/sidekiq/wiki/Signals#term', [
        'in the Compose file: Sidekiq requeues unfinished jobs after 25 s, and Compose kills it after 10 s by default',
        'dans le fichier Compose : Sidekiq remet en file les tâches inachevées après 25 s, et Compose le tue après 10 s par défaut',
        'en el archivo de Compose: Sidekiq reencola las tareas sin terminar tras 25 s, y Compose lo mata tras 10 s por defecto',
      ]),
      keepsJobs(
        'service',
        'config.super_fetch!',
        'https://github.com/sidekiq/sidekiq/wiki/Reliability',
        joinNotes(
          [
            'Sidekiq Pro only: the free edition loses a killed worker’s jobs',
            'Sidekiq Pro uniquement : l’édition gratuite perd les tâches d’un worker tué',
            'solo Sidekiq Pro: la edición gratuita pierde las tareas de un worker matado',
          ],
          RUNS_TWICE,
        ),
      ),
    ],
  },
];

export const FRAMEWORKS: readonly Framework[] = [...POOLS, ...SERVERS, ...JOB_QUEUES];
