/** Finds the GraphQL operation that a request's body runs. Pure. */
import type { DocumentNode, OperationDefinitionNode, SelectionSetNode } from 'graphql';
import { OperationTypeNode } from 'graphql/language/ast.js';
import { Kind } from 'graphql/language/kinds.js';
import type { RequestSpec } from '../../shared/input/request-spec.ts';
import { fieldsOf } from './body-fields.ts';
import { parseDocument } from './graphql-document.ts';
import { graphQlCallsIn } from './har-requests.ts';
import { bytesOf } from './marked-request.ts';

const NAME_LENGTH_MAX = 80;

/** The document as the body has it, with its escapes; empty for any other request. */
export const documentOf = (contentType: string, body: string): string =>
  fieldsOf(contentType, body).find(({ name, value }) => name === 'query' && value.includes('{'))?.value ?? '';

/** The `selected` operation, or all of them if the document has none of that name. */
function operationsIn(document: DocumentNode | null, selected: unknown): OperationDefinitionNode[] {
  const all = document?.definitions.filter((one) => one.kind === Kind.OPERATION_DEFINITION) ?? [];
  const named = all.filter(({ name }) => name !== undefined && name.value === selected);
  return named.length > 0 ? named : all;
}

/** Follows each fragment once, since an invalid document may have a cycle. */
function fieldsIn(set: SelectionSetNode | undefined, fragments: Map<string, SelectionSetNode>): string[] {
  return (set?.selections ?? []).flatMap((selection) => {
    if (selection.kind === Kind.INLINE_FRAGMENT) return fieldsIn(selection.selectionSet, fragments);
    const name = selection.name.value;
    if (selection.kind === Kind.FIELD) return name === '__typename' ? [] : name;
    const fragment = fragments.get(name);
    fragments.delete(name);
    return fieldsIn(fragment, fragments);
  });
}

/** The operation's own name, if it has one, and its first field. A persisted operation has only its name. */
export function operationNames(contentType: string, body: string): string[] {
  const selected = fieldsOf(contentType, body).find(({ name }) => name === 'operationName')?.value ?? '';
  const document = parseDocument(documentOf(contentType, body));
  const [operation] = operationsIn(document, selected);
  const fragments = (document?.definitions ?? []).flatMap((one): [string, SelectionSetNode][] =>
    one.kind === Kind.FRAGMENT_DEFINITION ? [[one.name.value, one.selectionSet]] : [],
  );
  const [field = ''] = fieldsIn(operation?.selectionSet, new Map(fragments));
  const names = [selected || (operation?.name?.value ?? ''), field];
  return names.filter((one) => /^[a-z_]\w*$/i.test(one) && one.length <= NAME_LENGTH_MAX);
}

/** The name of its action or GraphQL operation, if it has one. */
export const operationOf = (request: RequestSpec): string | undefined =>
  request.action ?? operationNames('', bytesOf(request) ?? '')[0];

/** Whether a body, which may be a batch, runs only queries. Its documents may define mutations that it does not select. */
export const runsOnlyQueries = (body: string): boolean =>
  graphQlCallsIn(body)?.every(({ query, operationName }) => {
    const operations = operationsIn(parseDocument(JSON.stringify(query).slice(1, -1)), operationName);
    return operations.length > 0 && operations.every(({ operation }) => operation === OperationTypeNode.QUERY);
  }) ?? false;
