import { expect, test } from 'vitest';
import type { ProjectContainer } from '#core/shared/services/container.ts';
import type { LogLine } from '../../shared/engine/engine.ts';
import { Latest } from '../../shared/latest.ts';
import { logsOfRuns } from './run-logs.ts';

const line = (atMs: number, text: string): LogLine => ({ atMs, stream: 'stdout', text });
const container = (id: string, startedAtMs: number) => ({ id, startedAtMs }) as ProjectContainer;
/** Timestamped log lines per container; a restarted container appends to the same log. */
const WRITTEN: Record<string, LogLine[]> = {
  first: [line(1_001, 'one'), line(2_001, 'two')],
  second: [line(3_001, 'three')],
};

test('the log continues across a restart and a replaced container, with a marker at each', async () => {
  const ending = new AbortController();
  const latestContainers = new Latest<ReadonlyMap<string, ProjectContainer>>(
    new Map([['web', container('first', 1_000)]]),
  );
  const become = (next: ProjectContainer) => latestContainers.set(new Map([['web', next]]));
  /** Like the engine, yields one run per call; then the next run begins. */
  async function* logs(_: string, id: string, __: unknown, after: LogLine | null) {
    const next = WRITTEN[id]?.find(({ atMs }) => (atMs ?? 0) > (after?.atMs ?? 0));
    if (next !== undefined) yield next;
    await Promise.resolve();
    if (next?.text === 'one') become(container('first', 2_000));
    if (next?.text === 'two') become(container('second', 3_000));
    if (next?.text === 'three') ending.abort();
  }
  const source = { docker: { logs }, latestContainers };
  const options = { tailLines: 10, follow: true, signal: ending.signal };
  const seen: string[] = [];
  for await (const { text, restarted, atMs } of logsOfRuns(source, 'web', container('first', 1_000), options))
    seen.push(restarted ? `restarted ${atMs}` : text);
  expect(seen).toEqual(['one', 'restarted 2000', 'two', 'restarted 3000', 'three']);
});
