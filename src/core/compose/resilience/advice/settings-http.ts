/** The settings that fix a weak spot in well-known HTTP and gRPC clients. */
import type { Text } from '../../../shared/texts.ts';
import { IN_EACH_CALL, IN_OPTIONS, joinNotes, NODE, PYTHON, timeout, type KnownCaller } from './settings-entry.ts';

const ENDS_STREAMS: Text = [
  'it covers the whole response, so streams and large downloads need a longer one',
  'il couvre toute la réponse : les flux et les gros téléchargements en exigent un plus long',
  'abarca toda la respuesta: los streams y las descargas grandes necesitan uno mayor',
];

export const HTTP_CLIENTS: readonly KnownCaller[] = [
  {
    id: 'grpc',
    name: 'gRPC',
    library: { file: /^cygrpc\.|^google\.golang\.org\/grpc$|grpc-core-|^node_modules\/@grpc$/, client: /\bgrpc-/ },
    settings: [
      timeout(['http2'], 'deadline', 'https://grpc.io/docs/guides/deadlines/', joinNotes(IN_EACH_CALL, ENDS_STREAMS)),
    ],
  },
  {
    id: 'requests',
    name: 'Requests',
    process: PYTHON,
    library: { client: /^python-requests\b/ },
    settings: [
      timeout(
        ['http'],
        'timeout={5 s}',
        'https://requests.readthedocs.io/en/latest/user/advanced/#timeouts',
        IN_EACH_CALL,
      ),
    ],
  },
  {
    id: 'aiohttp',
    name: 'aiohttp',
    process: PYTHON,
    // aiohttp's User-Agent is `Python/3.12 aiohttp/3.9`, but only the first product name is captured.
    library: { client: /^Python$/ },
    settings: [
      timeout(
        ['http'],
        'timeout=aiohttp.ClientTimeout(total={5 s})',
        'https://docs.aiohttp.org/en/stable/client_quickstart.html#timeouts',
        joinNotes(IN_OPTIONS, ENDS_STREAMS),
      ),
    ],
  },
  {
    id: 'axios',
    name: 'Axios',
    process: NODE,
    library: { client: /^axios\b/ },
    settings: [
      timeout(
        ['http'],
        'timeout: {5000 ms}',
        'https://github.com/axios/axios#request-config',
        joinNotes(IN_OPTIONS, [
          'in early 0.x releases it ends with the headers, so upgrade those',
          'dans les premières versions 0.x, il s’arrête aux en-têtes : mettez-les à jour',
          'en las primeras versiones 0.x termina con las cabeceras, así que actualícelas',
        ]),
      ),
      {
        topics: ['repeated-write'],
        protocols: ['http'],
        subject: 'connection',
        code: 'retryCondition: axiosRetry.isIdempotentRequestError',
        note: [
          'if axios-retry is used: by default it also repeats a POST after a network error. If the POST must arrive, keep the retry and send an idempotency key',
          'si axios-retry est utilisé : par défaut, il répète aussi un POST après une erreur réseau. Si le POST doit arriver, gardez la répétition et envoyez une clé d’idempotence',
          'si se usa axios-retry: por defecto también repite un POST tras un error de red. Si el POST debe llegar, mantenga el reintento y envíe una clave de idempotencia',
        ],
        docs: 'https://github.com/softonic/axios-retry#options',
      },
    ],
  },
  {
    id: 'node-fetch',
    name: 'Node.js fetch',
    process: NODE,
    library: { client: /^(?:node|undici)$|^node-fetch\b/ },
    settings: [
      timeout(
        ['http'],
        'signal: AbortSignal.timeout({5000 ms})',
        'https://nodejs.org/api/globals.html#static-method-abortsignaltimeoutdelay',
        joinNotes(IN_EACH_CALL, ENDS_STREAMS),
      ),
    ],
  },
  {
    id: 'go-http',
    name: 'Go net/http',
    library: { client: /^Go-http-client\b/ },
    settings: [
      timeout(
        ['http'],
        'http.Client{Timeout: {5 s} * time.Second}',
        'https://pkg.go.dev/net/http#Client',
        ENDS_STREAMS,
      ),
    ],
  },
];
