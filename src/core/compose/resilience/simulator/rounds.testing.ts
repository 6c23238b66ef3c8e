/** Sends the rounds of `twice` to a simulated project. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Action } from '../runner/run.ts';
import type { Task } from './clock.testing.ts';
import type { World } from './world.testing.ts';

export function* sendRound(world: World, { request: own, kind, gapMs }: Extract<Action, { type: 'send-round' }>): Task {
  const { clock, inbox, stores } = world;
  const cause = { id: world.count(OUTSIDE) };
  inbox.push({ type: 'round', atMs: clock.nowMs, own, kind });
  if (kind === 'in-turn') {
    yield* world.visit(own, cause);
    yield* clock.sleep(gapMs);
  } else if (kind !== 'single') clock.spawn(world.visit(own, kind === 'same' ? cause : undefined));
  yield* world.visit(own, cause);
  yield* stores.drain();
}
