/** What the user should know once the learned requests have been tried: why there are none, or what they leave out. */
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import { hasFinished, isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Notebook } from './learning-notebook.ts';
import type { LearningResults } from './learning-results.ts';

type Project = { nodes: readonly NodeSnapshot[]; addresses: readonly string[]; connections: readonly string[] };

export function notesOn(
  { requests, notes }: Notebook,
  results: LearningResults,
  { nodes, addresses, connections }: Project,
): ResilienceMessage[] {
  const exits = nodes
    .filter((node) => isDown(node) && (!hasFinished(node) || requests.size === 0))
    .map(({ node, tombstone }) =>
      message('resilience.learn.exited', { service: node, code: tombstone?.exitCode ?? '?' }),
    );
  if (requests.size === 0) {
    const isExplained =
      notes.length > 0 || nodes.some((node) => isDown(node) && (!hasFinished(node) || addresses.length === 0));
    return [...exits, ...notes, ...(isExplained ? [] : [message('resilience.learn.host')])];
  }
  const reached = results.ofChosen.flatMap((result) => result.connections);
  const names = connections.filter((connection) => !reached.includes(connection)).join(', ');
  const unreached = names === '' ? [] : [message('resilience.learn.unreached', { names })];
  return [...exits, ...results.omissions, ...unreached, ...notes];
}
