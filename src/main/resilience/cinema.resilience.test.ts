/** A project with deliberate weak spots in common Node clients, and a resilient website as the negative control. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots, type WeakProject } from './weak-project.testing.ts';

let cinema: WeakProject;
beforeAll(async () => {
  cinema = await openWeakProject('cinema');
});
afterAll(() => cinema.close());

const options = { tags: ['registry', 'postgres', 'redis', 'slow'], timeout: RUN_LIMIT_MS };
test(
  'finds the weak spots in the defaults of common Node clients, and none in the resilient website',
  options,
  async () => {
    // Both hang at the same time, and the exit of one must not prevent the recovery of the other.
    const hanging = await cinema.report(['box-office → seats', 'ushers → seats', 'website → cache'], ['hung']);
    expect(weakSpots(hanging)).toEqual({ 'box-office': ['no-timeout'] });
    const refusing = await cinema.report(['programme → cache', 'poster → films', 'website → cache'], ['refused']);
    expect(weakSpots(refusing)).toEqual({ programme: ['cache-needed'], poster: ['retry-storm'] });
    expect(statesOf(refusing, 'website')).toEqual({ refused: 'fine' });
  },
);
