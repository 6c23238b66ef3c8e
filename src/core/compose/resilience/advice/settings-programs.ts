/** The settings that fix a weak spot in well-known programs, which users configure but do not write. */
import type { Text } from '../../../shared/texts.ts';
import { queryTimeout, timeout, type KnownCaller, type Setting } from './settings-entry.ts';

/**
 * Returns nginx's settings for one kind of upstream. The directives differ only in their `module`
 * prefix.
 */
function nginxSettings(protocol: string, module: string, address: string): Setting[] {
  const page = `https://nginx.org/en/docs/http/ngx_http_${module}_module.html`;
  const note: Text = [
    'with a variable, nginx resolves the name again; 127.0.0.11 is Docker’s DNS server. A path in the directive would then replace the request’s',
    'avec une variable, nginx résout à nouveau le nom ; 127.0.0.11 est le serveur DNS de Docker. Un chemin dans la directive remplacerait alors celui de la requête',
    'con una variable, nginx vuelve a resolver el nombre; 127.0.0.11 es el servidor DNS de Docker. Una ruta en la directiva reemplazaría entonces la de la petición',
  ];
  const code = `resolver 127.0.0.11 valid=5s; set $backend {to}:{port}; ${module}_pass ${address};`;
  return [
    timeout([protocol], `${module}_read_timeout {10 s}s;`, `${page}#${module}_read_timeout`, [
      'WebSockets, streams and slow pages need a location with a longer one',
      'les WebSockets, les flux et les pages lentes exigent une location avec un timeout plus long',
      'los WebSockets, los streams y las páginas lentas necesitan una location con uno mayor',
    ]),
    { topics: ['address', 'fails-at-start'], protocols: [protocol], code, note, docs: `${page}#${module}_pass` },
    {
      topics: ['repeated-write'],
      protocols: [protocol],
      subject: 'connection',
      code: `${module}_next_upstream error timeout;`,
      note: ['without non_idempotent', 'sans non_idempotent', 'sin non_idempotent'],
      docs: `${page}#${module}_next_upstream`,
    },
  ];
}

const HAPROXY_DOCS = 'https://docs.haproxy.org/3.0/configuration.html';
const CADDY_DOCS = 'https://caddyserver.com/docs/caddyfile/directives/reverse_proxy';
const CELERY_DOCS = 'https://docs.celeryq.dev/en/stable/userguide/configuration.html';
const WEB = ['http', 'http2', 'fastcgi'];
/** Clients keep these connections open while they are idle. */
const POOLED = ['postgres', 'mysql', 'redis', 'amqp', 'mongodb', 'tls', 'tcp'];

const stopsOnSigquit = (docs: string): Setting => ({
  topics: ['drops-requests'],
  protocols: [],
  code: 'stop_signal: SIGQUIT',
  note: [
    'in the Compose file, only if this program receives the signal: others, such as Gunicorn, exit at once on SIGQUIT',
    'dans le fichier Compose, seulement si ce programme reçoit le signal : d’autres, comme Gunicorn, quittent aussitôt sur SIGQUIT',
    'en el archivo de Compose, solo si este programa recibe la señal: otros, como Gunicorn, salen de inmediato con SIGQUIT',
  ],
  docs,
});
const FPM_DOCS = 'https://www.php.net/manual/en/install.fpm.configuration.php';

export const PROGRAMS: readonly KnownCaller[] = [
  {
    id: 'nginx',
    name: 'nginx',
    process: /^(?:nginx|nginx-unprivileged|openresty)$/,
    resolvesAtStart: true,
    settings: [
      ...nginxSettings('http', 'proxy', 'http://$backend'),
      ...nginxSettings('fastcgi', 'fastcgi', '$backend'),
      ...nginxSettings('http2', 'grpc', 'grpc://$backend'),
      stopsOnSigquit('https://nginx.org/en/docs/control.html'),
    ],
  },
  {
    id: 'traefik',
    name: 'Traefik',
    process: /^traefik$/,
    settings: [
      timeout(
        ['http'],
        '--serversTransport.forwardingTimeouts.responseHeaderTimeout={10 s}s',
        'https://doc.traefik.io/traefik/reference/install-configuration/configuration-options/',
        [
          'if Traefik has a traefik.yml or traefik.toml, set it there: flags are then ignored',
          'si Traefik a un traefik.yml ou traefik.toml, définissez-le là : les options sont alors ignorées',
          'si Traefik tiene un traefik.yml o traefik.toml, defínalo allí: las opciones se ignoran entonces',
        ],
      ),
    ],
  },
  {
    id: 'haproxy',
    name: 'HAProxy',
    process: /^haproxy$/,
    resolvesAtStart: true,
    settings: [
      timeout(WEB, 'timeout server {10 s}s', HAPROXY_DOCS, [
        'WebSockets then need a longer timeout tunnel',
        'les WebSockets exigent alors un timeout tunnel plus long',
        'los WebSockets necesitan entonces un timeout tunnel mayor',
      ]),
      timeout(POOLED, 'server {to} {to}:{port} check on-marked-down shutdown-sessions', HAPROXY_DOCS, [
        'with a check that awaits a response from this server alone, such as mysql-check or pgsql-check, since a failed check closes all of its connections; a short timeout server would also close idle connections',
        'avec un check qui attend une réponse de ce seul serveur, comme mysql-check ou pgsql-check, car un check en échec ferme toutes ses connexions ; un timeout server court fermerait aussi les connexions inactives',
        'con un check que espere una respuesta solo de este servidor, como mysql-check o pgsql-check, pues un check fallido cierra todas sus conexiones; un timeout server corto cerraría también las conexiones inactivas',
      ]),
      {
        topics: ['address', 'fails-at-start'],
        protocols: [...WEB, ...POOLED],
        code: 'resolvers docker init-addr libc,none',
        note: [
          'on the server line, with a section “resolvers docker” that contains parse-resolv-conf',
          'sur la ligne server, avec une section « resolvers docker » contenant parse-resolv-conf',
          'en la línea server, con una sección «resolvers docker» que contenga parse-resolv-conf',
        ],
        docs: HAPROXY_DOCS,
      },
    ],
  },
  {
    id: 'caddy',
    name: 'Caddy',
    process: /^caddy$/,
    settings: [
      timeout(['http'], 'response_header_timeout {10 s}s', CADDY_DOCS, [
        'on its own line, in the “transport http” block of reverse_proxy',
        'sur sa propre ligne, dans le bloc « transport http » de reverse_proxy',
        'en su propia línea, en el bloque «transport http» de reverse_proxy',
      ]),
      timeout(['http'], 'read_timeout {10 s}s', CADDY_DOCS, [
        'in the same block, for the rest of a response; it also ends idle streams and WebSockets',
        'dans le même bloc, pour la suite d’une réponse ; il interrompt aussi les flux et WebSockets inactifs',
        'en el mismo bloque, para el resto de una respuesta; también corta los streams y WebSockets inactivos',
      ]),
      timeout(['fastcgi'], 'read_timeout {10 s}s', 'https://caddyserver.com/docs/caddyfile/directives/php_fastcgi', [
        'on its own line, in the block of php_fastcgi or “transport fastcgi”',
        'sur sa propre ligne, dans le bloc de php_fastcgi ou « transport fastcgi »',
        'en su propia línea, en el bloque de php_fastcgi o «transport fastcgi»',
      ]),
    ],
  },
  {
    id: 'pgbouncer',
    name: 'PgBouncer',
    process: /^pgbouncer$/,
    settings: [
      queryTimeout('postgres', 'query_timeout = {10 s}', 'https://www.pgbouncer.org/config.html#query_timeout', [
        'with a slightly lower statement_timeout on the server',
        'avec un statement_timeout un peu plus court sur le serveur',
        'con un statement_timeout algo menor en el servidor',
      ]),
      {
        topics: ['address'],
        protocols: ['postgres'],
        code: 'dns_max_ttl = 5',
        docs: 'https://www.pgbouncer.org/config.html#dns_max_ttl',
      },
      {
        topics: ['no-recovery'],
        protocols: ['postgres'],
        code: 'server_login_retry = 2',
        docs: 'https://www.pgbouncer.org/config.html#server_login_retry',
      },
    ],
  },
  {
    id: 'php',
    name: 'PHP',
    process: /^php(?:-fpm|-cgi)?[\d.]*$/,
    settings: [
      queryTimeout(
        'mysql',
        'mysqlnd.net_read_timeout = {5 s}',
        'https://www.php.net/manual/en/mysqlnd.config.php#ini.mysqlnd.net-read-timeout',
        ['in php.ini', 'dans php.ini', 'en php.ini'],
      ),
      {
        topics: ['drops-requests'],
        protocols: [],
        evidence: /php-fpm/,
        code: 'process_control_timeout = 8s',
        note: [
          'in the [global] section of php-fpm.conf, below stop_grace_period',
          'dans la section [global] de php-fpm.conf, en dessous de stop_grace_period',
          'en la sección [global] de php-fpm.conf, por debajo de stop_grace_period',
        ],
        docs: FPM_DOCS,
      },
      { ...stopsOnSigquit(FPM_DOCS), evidence: /php-fpm/ },
    ],
  },
  {
    id: 'celery',
    name: 'Celery',
    process: /^celeryd?$/,
    settings: [
      {
        ...timeout(
          ['redis'],
          "broker_transport_options = {'socket_timeout': {5 s}, 'socket_connect_timeout': {5 s to connect}}",
          `${CELERY_DOCS}#broker-transport-options`,
          ['for a Redis broker', 'pour un broker Redis', 'para un broker Redis'],
        ),
        unlessUses: 'amqp',
      },
      timeout(['redis'], 'redis_socket_timeout = {5 s}', `${CELERY_DOCS}#redis-socket-timeout`, [
        'applies to the result backend, not to a Redis broker',
        'concerne le backend de résultats, pas un broker Redis',
        'se aplica al backend de resultados, no a un broker Redis',
      ]),
      timeout(['amqp'], 'broker_heartbeat = 10', `${CELERY_DOCS}#broker-heartbeat`, [
        'only workers send heartbeats, and a long task blocks them in the solo pool',
        'seuls les workers envoient des heartbeats, et une longue tâche les bloque dans le pool solo',
        'solo los workers envían heartbeats, y una tarea larga los bloquea en el pool solo',
      ]),
      {
        topics: ['caller-ends'],
        protocols: ['amqp', 'redis'],
        code: 'broker_connection_max_retries = None',
        docs: `${CELERY_DOCS}#broker-connection-max-retries`,
      },
      {
        topics: ['fails-at-start'],
        protocols: ['amqp', 'redis'],
        code: 'broker_connection_retry_on_startup = True',
        docs: `${CELERY_DOCS}#broker-connection-retry-on-startup`,
      },
    ],
  },
  {
    id: 'prometheus',
    name: 'Prometheus',
    process: /^prometheus$/,
    settings: [
      timeout(
        ['http'],
        'scrape_timeout: 10s',
        'https://prometheus.io/docs/prometheus/latest/configuration/configuration/',
        [
          'at most scrape_interval, or Prometheus does not start; for an Alertmanager, the setting is timeout',
          'au plus scrape_interval, sinon Prometheus ne démarre pas ; pour un Alertmanager, le paramètre est timeout',
          'como máximo scrape_interval, o Prometheus no arranca; para un Alertmanager, el ajuste es timeout',
        ],
      ),
    ],
  },
];
