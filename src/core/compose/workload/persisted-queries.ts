/** GraphQL's automatic persisted queries: a client sends only a hash, and the document if the server has forgotten it. Pure. */
import { z } from 'zod';
import { parseJson } from './json-text.ts';
import { fromByteString, toByteString } from './shell-words.ts';

type Request = { target: string; body: string };

const persisted = z.object({
  query: z.string().optional(),
  extensions: z.object({ persistedQuery: z.object({ sha256Hash: z.string() }) }),
});

function operationIn({ target, body }: Request): z.infer<typeof persisted> | undefined {
  if (![target, body].some((text) => text.includes('persistedQuery'))) return undefined;
  const parameters = new URLSearchParams(/\?(.*)/.exec(target)?.[1]);
  const inTarget = {
    query: parameters.get('query') ?? undefined,
    extensions: parseJson(parameters.get('extensions') ?? ''),
  };
  return persisted.safeParse(body === '' ? inTarget : parseJson(fromByteString(body))).data;
}

export class PersistedQueries {
  readonly #documents = new Map<string, string>();

  /** The request with its document, if an earlier one has shown that. It then stays valid when the server restarts. */
  complete<One extends Request>(request: One): One {
    const { query, extensions } = operationIn(request) ?? {};
    const hash = extensions?.persistedQuery.sha256Hash ?? '';
    if (query !== undefined) this.#documents.set(hash, query);
    const document = query === undefined ? this.#documents.get(hash) : undefined;
    if (document === undefined) return request;
    if (request.body === '') return { ...request, target: `${request.target}&query=${encodeURIComponent(document)}` };
    return { ...request, body: request.body.replace('{', () => `{"query":${toByteString(JSON.stringify(document))},`) };
  }
}
