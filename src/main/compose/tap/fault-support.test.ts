import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { findingInEnglish } from '#core/shared/doctor/findings.ts';
import type { TapHost, TapProcess } from '../../shared/engine/tap-host.ts';
import { checkFaultSupport } from './fault-support.ts';

function check(refusal: string | null) {
  const lines = new PassThrough({ objectMode: true });
  lines.write(JSON.stringify({ type: 'ready' }));
  const process: TapProcess = {
    lines,
    write: () => void lines.write(JSON.stringify({ type: 'done', command: 1, refusal })),
    close: async () => void lines.end(),
    errors: () => '',
  };
  return checkFaultSupport({ taps: { startIsolatedTap: async () => process } as TapHost, image: async () => null });
}

test('the doctor reports a kernel without a packet queue, with a remedy', async () => {
  const { ok, found, fix } = await check('it has no packet queue');
  expect([ok, findingInEnglish(found)]).toEqual([false, 'kernel: it has no packet queue']);
  expect(fix && findingInEnglish(fix)).toContain('nft_queue or xt_NFQUEUE');
  expect(await check(null)).toMatchObject({ ok: true });
});
