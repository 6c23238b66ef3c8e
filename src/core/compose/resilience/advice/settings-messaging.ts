/** The settings that fix a weak spot in well-known clients of Redis and of message brokers. */
import {
  IN_OPTIONS,
  IN_URL,
  JAVA,
  joinNotes,
  NODE,
  PYTHON,
  timeout,
  type KnownCaller,
  type Setting,
} from './settings-entry.ts';

const IOREDIS_DOCS = 'https://github.com/redis/ioredis#auto-reconnect';
const IOREDIS_OPTIONS_DOCS = 'https://github.com/redis/ioredis/blob/main/lib/redis/RedisOptions.ts';
const NODE_REDIS_DOCS = 'https://github.com/redis/node-redis/blob/master/docs/client-configuration.md';

const REDIS_CLIENTS: KnownCaller[] = [
  {
    id: 'redis-py',
    name: 'redis-py',
    process: PYTHON,
    library: { client: /^redis-py/ },
    settings: [
      timeout(
        ['redis'],
        'socket_timeout={5 s}&socket_connect_timeout={5 s to connect}',
        'https://redis.readthedocs.io/en/stable/connections.html',
        joinNotes(IN_URL, [
          'it can also end an idle subscription or a blocking read, so give those their own client',
          'il peut aussi interrompre un abonnement inactif ou une lecture bloquante : donnez-leur leur propre client',
          'también puede cortar una suscripción inactiva o una lectura bloqueante: deles su propio cliente',
        ]),
      ),
    ],
  },
  {
    id: 'ioredis',
    name: 'ioredis',
    process: NODE,
    library: { file: /^node_modules\/ioredis$/, client: /^ioredis/ },
    settings: [
      timeout(
        ['redis'],
        'commandTimeout: {5000 ms}',
        IOREDIS_OPTIONS_DOCS,
        joinNotes(IN_OPTIONS, [
          'a BullMQ worker needs at least 15000',
          'un worker BullMQ exige au moins 15000',
          'un worker de BullMQ necesita al menos 15000',
        ]),
      ),
      {
        ...timeout(['redis'], 'socketTimeout: {5000 ms}', IOREDIS_OPTIONS_DOCS, [
          'on the worker’s client, because commandTimeout leaves the hung connection open. Its commands are then resent, so they must be idempotent',
          'sur le client du worker, car commandTimeout laisse la connexion bloquée ouverte. Ses commandes sont alors renvoyées, et doivent donc être idempotentes',
          'en el cliente del worker, porque commandTimeout deja abierta la conexión bloqueada. Sus comandos se reenvían entonces, así que deben ser idempotentes',
        ]),
        needsBlocking: true,
      },
      {
        topics: ['no-recovery', 'retry-storm'],
        protocols: ['redis'],
        code: 'retryStrategy: (attempt) => Math.min(attempt * 200, 2000)',
        note: joinNotes(IN_OPTIONS, [
          'ioredis gives up for good once this returns no number',
          'ioredis abandonne définitivement dès que cela ne renvoie pas un nombre',
          'ioredis se rinde para siempre en cuanto esto no devuelve un número',
        ]),
        docs: IOREDIS_DOCS,
      },
      {
        topics: ['subscription'],
        protocols: ['redis'],
        code: 'autoResubscribe: true',
        note: joinNotes(IN_OPTIONS, [
          'this is the default, but a new client must subscribe itself',
          'c’est la valeur par défaut, mais un nouveau client doit s’abonner lui-même',
          'es el valor por defecto, pero un cliente nuevo debe suscribirse por sí mismo',
        ]),
        docs: IOREDIS_DOCS,
      },
      // Turning autoResendUnfulfilledCommands off would lose the commands that had not arrived, and hang blocking reads.
      {
        topics: ['repeated-write'],
        protocols: ['redis'],
        subject: 'connection',
        code: "if redis.call('SET', KEYS[1], 1, 'NX', 'EX', 3600) then … end",
        note: [
          'a Lua script around the write, with a unique key for each request: after a reconnect, ioredis resends the commands that got no response',
          'un script Lua autour de l’écriture, avec une clé unique par requête : après une reconnexion, ioredis renvoie les commandes restées sans réponse',
          'un script Lua en torno a la escritura, con una clave única por petición: tras reconectar, ioredis reenvía los comandos sin respuesta',
        ],
        docs: IOREDIS_DOCS,
      },
    ],
  },
  {
    id: 'node-redis',
    name: 'node-redis',
    process: NODE,
    library: { file: /^node_modules\/redis$/, client: /^node-redis/ },
    settings: [
      {
        topics: ['no-recovery', 'retry-storm'],
        protocols: ['redis'],
        code: 'socket: { reconnectStrategy: (attempt) => Math.min(200 + attempt * 200, 2000) }',
        note: joinNotes(IN_OPTIONS, [
          'node-redis gives up for good once this returns false or an Error',
          'node-redis abandonne définitivement dès que cela renvoie false ou une Error',
          'node-redis se rinde para siempre en cuanto esto devuelve false o un Error',
        ]),
        docs: `${NODE_REDIS_DOCS}#reconnect-strategy`,
      },
      {
        topics: ['caller-ends'],
        protocols: ['redis'],
        code: "client.on('error', console.error)",
        note: ['also on each duplicate()', 'aussi sur chaque duplicate()', 'también en cada duplicate()'],
        docs: 'https://github.com/redis/node-redis#events',
      },
      {
        topics: ['subscription'],
        protocols: ['redis'],
        code: 'await subscriber.subscribe(channel, listener)',
        note: [
          'on each new client. Version 4.7 renews it after a reconnect, and 4.0.0 does not',
          'sur chaque nouveau client. La version 4.7 le renouvelle après une reconnexion, pas la 4.0.0',
          'en cada cliente nuevo. La versión 4.7 lo renueva tras reconectar, y la 4.0.0 no',
        ],
        docs: 'https://github.com/redis/node-redis/blob/master/docs/pub-sub.md',
      },
    ],
  },
  {
    id: 'go-redis',
    name: 'go-redis',
    library: { file: /^github\.com\/(?:redis\/go-redis|go-redis\/redis)\b/, client: /^go-redis/ },
    rival: /\/(?:redigo|rueidis|valkey-go)$/,
    settings: [
      timeout(['redis'], 'read_timeout={3 s}s', 'https://pkg.go.dev/github.com/redis/go-redis/v9#ParseURL', IN_URL),
    ],
  },
];

/** A NATS client renews its subscriptions when it reconnects, but closes for good after its last attempt. */
const reconnectsForever = (code: string): Setting => ({
  topics: ['no-recovery', 'subscription', 'caller-ends'],
  protocols: ['nats'],
  code,
  note: joinNotes(IN_OPTIONS, [
    'by default, the client gives up after a number of attempts, and its subscriptions end',
    'par défaut, le client abandonne après un certain nombre de tentatives, et ses abonnements prennent fin',
    'por defecto, el cliente se rinde tras cierto número de intentos, y sus suscripciones terminan',
  ]),
  docs: 'https://docs.nats.io/using-nats/developer/connecting/reconnect/max',
});

const MQTT_DOCS = 'https://github.com/mqttjs/MQTT.js#client';

// NATS and MQTT have one common client for each of these runtimes, so the protocol and the process identify it.
const BROKER_CLIENTS: KnownCaller[] = [
  { id: 'nats-js', name: 'NATS.js', process: NODE, settings: [reconnectsForever('maxReconnectAttempts: -1')] },
  { id: 'nats-py', name: 'nats.py', process: PYTHON, settings: [reconnectsForever('max_reconnect_attempts=-1')] },
  { id: 'nats-java', name: 'NATS Java', process: JAVA, settings: [reconnectsForever('maxReconnects(-1)')] },
  {
    id: 'nats-go',
    name: 'nats.go',
    library: { file: /^github\.com\/nats-io\/nats\.go$/ },
    settings: [reconnectsForever('nats.MaxReconnects(-1)')],
  },
  {
    id: 'mqtt-js',
    name: 'MQTT.js',
    process: NODE,
    settings: [
      {
        topics: ['subscription'],
        protocols: ['mqtt'],
        code: "client.on('connect', () => client.subscribe(topic))",
        note: [
          'with resubscribe: false, so that each connection subscribes, also if the broker has lost the session',
          'avec resubscribe: false, afin que chaque connexion s’abonne, même si le broker a perdu la session',
          'con resubscribe: false, para que cada conexión se suscriba, aunque el broker haya perdido la sesión',
        ],
        docs: MQTT_DOCS,
      },
      {
        topics: ['no-recovery'],
        protocols: ['mqtt'],
        code: 'reconnectPeriod: 1000, reconnectOnConnackError: true',
        note: IN_OPTIONS,
        docs: MQTT_DOCS,
      },
    ],
  },
  {
    id: 'amqplib',
    name: 'amqplib',
    process: NODE,
    library: { file: /^node_modules\/amqplib$/, client: /^amqplib$/ },
    settings: [
      {
        topics: ['subscription', 'no-recovery', 'caller-ends'],
        protocols: ['amqp'],
        code: "(await connect(url, { recovery: { setup } })).on('error', console.error)",
        note: [
          'setup runs on each connection: create the channel and call consume there. Before version 1.1, use the setup of amqp-connection-manager',
          'setup s’exécute à chaque connexion : créez-y le canal et appelez consume. Avant la version 1.1, utilisez le setup d’amqp-connection-manager',
          'setup se ejecuta en cada conexión: cree allí el canal y llame a consume. Antes de la versión 1.1, use el setup de amqp-connection-manager',
        ],
        docs: 'https://github.com/amqp-node/amqplib#opt-in-recovery',
      },
    ],
  },
];

export const MESSAGING_CLIENTS: readonly KnownCaller[] = [...REDIS_CLIENTS, ...BROKER_CLIENTS];
