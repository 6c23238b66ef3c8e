/** A project with deliberate weak spots in common clients, and a resilient caller as the negative control. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots, type WeakProject } from './weak-project.testing.ts';

let library: WeakProject;
beforeAll(async () => {
  library = await openWeakProject('library');
});
afterAll(() => library.close());

const options = { tags: ['python-clients', 'postgres', 'redis'], timeout: RUN_LIMIT_MS };
test(
  'finds every weak spot, reports none for the resilient caller, and leaves the project unchanged',
  options,
  async () => {
    const before = await library.containers();
    const broken = await library.report(
      ['desk → books', 'catalogue → shelf', 'index → poems', 'reader → poems'],
      ['hung', 'refused'],
    );
    expect(weakSpots(broken)).toEqual({
      desk: ['health-check-lies', 'no-recovery', 'no-timeout'],
      catalogue: ['cache-needed', 'no-timeout'],
      index: ['retry-storm'],
    });
    expect(statesOf(broken, 'reader')).toEqual({ hung: 'fine', refused: 'broken' });
    const restarted = await library.report(['index → poems', 'reader → poems'], ['restarted']);
    expect(weakSpots(restarted)).toEqual({ index: ['no-recovery'] });
    expect(statesOf(restarted, 'reader')).toEqual({ restarted: 'fine' });
    expect([broken.leftWorking, restarted.leftWorking]).toEqual([true, true]);
    expect(await library.containers()).toBe(before);
  },
);
