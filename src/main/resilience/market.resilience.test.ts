/** A project whose callers have timeouts that are too short, or exit when their callee fails. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openWeakProject, RUN_LIMIT_MS, weakSpots, type WeakProject } from './weak-project.testing.ts';

let market: WeakProject;
beforeAll(async () => {
  market = await openWeakProject('market');
});
afterAll(() => market.close());

test(
  'finds a caller whose timeout is too short, and one that exits when its callee fails',
  { timeout: RUN_LIMIT_MS },
  async () => {
    expect(weakSpots(await market.report(['stall → prices', 'auditor → prices'], ['slow', 'refused']))).toEqual({
      stall: ['fails-when-slow'],
      auditor: ['caller-ends'],
    });
  },
);
