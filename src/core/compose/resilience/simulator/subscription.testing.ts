/** Simulated publish and subscribe. A broker keeps no messages: one reaches those who are subscribed at that moment. */
import { isServed } from './client.testing.ts';
import { resultOf, type Task } from './clock.testing.ts';
import type { Subscription } from './model.testing.ts';
import type { Cause, Socket } from './network.testing.ts';
import type { Process } from './process.testing.ts';
import type { World } from './world.testing.ts';

const RECONNECT_MS = 1_000;

export type Subscriber = { process: Process; socket: Socket };

/** Keeps the process subscribed, as far as its model does. Its first subscription predates the capture. */
export function* subscribe(world: World, process: Process, subscription: Subscription): Task {
  const { to, command, onLoss = 'resubscribes' } = subscription;
  const link = { from: process.service, to };
  // The broker may come later in the model.
  yield* world.clock.sleep(0);
  let socket =
    process.startedMs === -Infinity ? world.network.open(link, true) : yield* connect(world, process, to, command);
  for (let isSubscribed = true; ; isSubscribed = onLoss === 'resubscribes') {
    const [broker, subscriber] = [world.processes.get(to), { process, socket }];
    if (isSubscribed) broker?.subscribers.add(subscriber);
    world.tap.connection(link, { isOpen: true });
    socket.closed.on(() => {
      broker?.subscribers.delete(subscriber);
      world.tap.connection(link, { isOpen: false });
    });
    yield* resultOf(socket.closed);
    if (onLoss === 'exits') return world.exit(process.service, 1, false);
    yield* world.clock.sleep(onLoss === 'idles' ? Infinity : RECONNECT_MS);
    socket = yield* connect(world, process, to, onLoss === 'resubscribes' ? command : 'PING');
  }
}

function* connect({ network, clock }: World, process: Process, to: string, command: string): Task<Socket> {
  const backoffsMs = process.model.subscription?.backoffsMs?.values();
  for (const from = process.service; ;) {
    const socket = network.open({ from, to });
    if (isServed(yield* network.call(process, { from, step: { to, command, timeoutMs: 5_000 }, socket })))
      return socket;
    network.close(socket);
    yield* clock.sleep(backoffsMs ? (backoffsMs.next().value ?? Infinity) : RECONNECT_MS);
  }
}

/** Passes a message on to the broker's subscribers. */
export function publish(world: World, broker: Process, cause: Cause | undefined): void {
  for (const subscriber of broker.subscribers) subscriber.process.spawn(receive(world, broker, subscriber, cause));
}

function* receive(world: World, broker: Process, { process, socket }: Subscriber, cause: Cause | undefined): Task {
  const { network, clock, tap } = world;
  const [from, to] = [process.service, broker.service];
  const hang = network.faultsOn(from, to).find(({ spec }) => spec.hangShare);
  if (hang) yield* resultOf(hang.healed);
  yield* clock.sleep(network.faultsOn(to, from).reduce((ms, { spec }) => ms + (spec.delayMs ?? 0), 0.2));
  if (socket.isClosed) return;
  tap.pushed({ from, to });
  yield* process.work(process.model.subscription?.steps ?? [], cause);
}
