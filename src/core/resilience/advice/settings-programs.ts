/** The settings that fix a weak spot in well-known programs, which users configure but do not write. */
import type { Text } from '../../texts.ts';
import { timeout, type KnownCaller, type Setting } from './settings-entry.ts';

/**
 * Returns nginx's timeout and DNS settings for one kind of upstream. The directives differ only in their `module`
 * prefix.
 */
function nginxSettings(protocol: string, module: string, address: string): Setting[] {
  const page = `https://nginx.org/en/docs/http/ngx_http_${module}_module.html`;
  const note: Text = [
    'with a variable, nginx resolves the name again; 127.0.0.11 is Docker’s DNS server',
    'avec une variable, nginx résout à nouveau le nom ; 127.0.0.11 est le serveur DNS de Docker',
    'con una variable, nginx vuelve a resolver el nombre; 127.0.0.11 es el servidor DNS de Docker',
  ];
  const code = `resolver 127.0.0.11 valid=5s; set $backend {to}:{port}; ${module}_pass ${address};`;
  return [
    timeout([protocol], `${module}_read_timeout 10s;`, `${page}#${module}_read_timeout`),
    { topics: ['address'], protocols: [protocol], code, note, docs: `${page}#${module}_pass` },
  ];
}

const HAPROXY_DOCS = 'https://docs.haproxy.org/3.0/configuration.html';
const CADDY_DOCS = 'https://caddyserver.com/docs/caddyfile/directives/reverse_proxy';
const CELERY_DOCS = 'https://docs.celeryq.dev/en/stable/userguide/configuration.html';
const ANY_TCP = ['http', 'http2', 'fastcgi', 'postgres', 'mysql', 'redis', 'amqp', 'mongodb', 'tls', 'tcp'];

export const PROGRAMS: readonly KnownCaller[] = [
  {
    id: 'nginx',
    name: 'nginx',
    process: /^(?:nginx|nginx-unprivileged|openresty)$/,
    settings: [
      ...nginxSettings('http', 'proxy', 'http://$backend'),
      ...nginxSettings('fastcgi', 'fastcgi', '$backend'),
      ...nginxSettings('http2', 'grpc', 'grpc://$backend'),
    ],
  },
  {
    id: 'traefik',
    name: 'Traefik',
    process: /^traefik$/,
    settings: [
      timeout(
        ['http'],
        '--serversTransport.forwardingTimeouts.responseHeaderTimeout=10s',
        'https://doc.traefik.io/traefik/reference/install-configuration/configuration-options/',
      ),
    ],
  },
  {
    id: 'haproxy',
    name: 'HAProxy',
    process: /^haproxy$/,
    settings: [
      timeout(ANY_TCP, 'timeout server 10s', HAPROXY_DOCS),
      {
        topics: ['address'],
        protocols: ANY_TCP,
        code: 'server {to} {to}:{port} check resolvers docker',
        note: [
          'with a section “resolvers docker” that contains parse-resolv-conf',
          'avec une section « resolvers docker » contenant parse-resolv-conf',
          'con una sección «resolvers docker» que contenga parse-resolv-conf',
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
      timeout(['http'], 'transport http { response_header_timeout 10s }', CADDY_DOCS),
      timeout(['fastcgi'], 'transport fastcgi { read_timeout 10s }', CADDY_DOCS),
    ],
  },
  {
    id: 'pgbouncer',
    name: 'PgBouncer',
    process: /^pgbouncer$/,
    settings: [
      timeout(['postgres'], 'query_timeout = 10', 'https://www.pgbouncer.org/config.html#query_timeout', [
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
      timeout(
        ['mysql'],
        'mysqlnd.net_read_timeout = 5',
        'https://www.php.net/manual/en/mysqlnd.config.php#ini.mysqlnd.net-read-timeout',
        ['in php.ini', 'dans php.ini', 'en php.ini'],
      ),
    ],
  },
  {
    id: 'celery',
    name: 'Celery',
    process: /^celeryd?$/,
    settings: [
      timeout(['redis'], 'redis_socket_timeout = 5', `${CELERY_DOCS}#redis-socket-timeout`, [
        'applies to the result backend, not to a Redis broker',
        'concerne le backend de résultats, pas un broker Redis',
        'se aplica al backend de resultados, no a un broker Redis',
      ]),
      timeout(['amqp'], 'broker_heartbeat = 10', `${CELERY_DOCS}#broker-heartbeat`, [
        'only workers send heartbeats',
        'seuls les workers envoient des heartbeats',
        'solo los workers envían heartbeats',
      ]),
      {
        topics: ['caller-ends'],
        protocols: ['amqp'],
        code: 'broker_connection_max_retries = None',
        docs: `${CELERY_DOCS}#broker-connection-max-retries`,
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
          'for an Alertmanager, the setting is timeout',
          'pour un Alertmanager, le paramètre est timeout',
          'para un Alertmanager, el ajuste es timeout',
        ],
      ),
    ],
  },
];
