/** One call of a loaded function, through the route that any client would use. */
import { exactJson, parseExactJson } from '#algorithms/exact-json.ts';
import { OrreryError } from '#protocol/errors.ts';
import { WAIT_MS_MAX, type TaskView } from '#protocol/tasks.ts';
import type { InputOf, OutputOf } from '#contract/contract.ts';
import { callNode, textOf } from '../../shared/system/node-http.ts';

export async function callFunction(
  base: string,
  { name, input }: InputOf<'functions.call'>,
): Promise<OutputOf<'functions.call'>> {
  const response = await callNode({
    method: 'POST',
    base,
    path: `/submit-task?wait=${WAIT_MS_MAX}ms`,
    headers: { 'Content-Type': 'application/json' },
    body: exactJson({ kind: name, payload: parseExactJson(input) }),
    timeoutMs: WAIT_MS_MAX + 10_000,
  });
  const { status, result, error, assigned_to: worker, took_ms: tookMs } = parseExactJson(textOf(response)) as TaskView;
  if (status !== 'done' && status !== 'failed') throw new OrreryError('deadline-exceeded', { ms: WAIT_MS_MAX });
  return {
    isOk: status === 'done',
    value: error !== null && status === 'failed' ? error : exactJson(result),
    worker,
    tookMs,
  };
}
