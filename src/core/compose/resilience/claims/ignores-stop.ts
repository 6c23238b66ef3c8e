/** Claim: a service exits by itself once it is told to stop and has finished its work. */
import { isBlockingRead, isHousekeeping, isInFlightAt, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message, timed } from '../message.ts';
import type { Call } from '../recording/events.ts';
import type { Exit } from '../recording/timeline.ts';
import { holds, inconclusive, violated, type Claim, type Result } from './claim.ts';

const KILLED = 137;
/** The stop signal is sent, and the exit is timed, within this time. */
const TIMING_MS = 1_000;

function exitsByItself(facts: CheckFacts): Result {
  const [stop, service] = [stopOf(facts), facts.timeline.services.get(facts.edge.from)];
  if (stop === null || service === undefined) return inconclusive(message('resilience.said.not-restarted'));
  const tookMs = stop.exitMs - stop.signalMs;
  const asksForKill = /^(?:SIG)?KILL$|^9$/i.test(service.stopSignal) || service.graceMs < TIMING_MS;
  if (!stop.wasKilled || asksForKill) return holds([stop.exit], () => timed('resilience.said.stops', tookMs));
  // A service that was still busy may only need a longer grace period. `drops-requests` reports what it provably lost.
  const busy = workAtKill(facts, stop);
  // Work that an earlier fault left waiting is gone in a repeat.
  const isOwn = busy.some(({ startMs }) => startMs >= facts.trial.atMs);
  if (busy.length > 0)
    return inconclusive(timed('resilience.said.killed-busy', service.graceMs), isOwn ? { isContrary: true } : {});
  const description = timed('resilience.weak.ignores-stop', service.graceMs, {
    from: service.service,
    signal: service.stopSignal,
  });
  return violated(description, 'connection', [], { topic: 'ignores-stop' });
}

/** When Orrery asked for the stop, and the exit that followed. `wasKilled` is set if the grace period ran out. */
export type Stop = { signalMs: number; exitMs: number; exit: Exit; graceMs: number; wasKilled: boolean };

/** Null until the exit. */
export function stopOf({ timeline, trial, edge }: CheckFacts): Stop | null {
  const signalMs = trial.phases.signalled ?? Infinity;
  const exit = timeline.exits.find(({ service, atMs }) => service === edge.from && atMs >= signalMs);
  if (exit === undefined) return null;
  const graceMs = timeline.services.get(edge.from)?.graceMs ?? Infinity;
  const wasKilled = exit.atMs - signalMs >= graceMs && (exit.exitCode ?? KILLED) === KILLED;
  return { signalMs, exitMs: exit.atMs, exit, graceMs, wasKilled };
}

/** The requests from before the signal, and the calls that had been waiting for long, that were in flight at the kill. */
function workAtKill({ timeline, edge, usages }: CheckFacts, { signalMs, exitMs }: Stop): Call[] {
  const requests = timeline
    .inbound(edge.from, { startMs: -Infinity, endMs: signalMs })
    .filter((request) => usages.some(({ parents }) => parents.has(nameOf(request))));
  // A job may make its call after the signal. A wait for the next job is no work.
  const calls = usages.flatMap((usage) =>
    timeline
      .calls(usage, { startMs: -Infinity, endMs: (signalMs + exitMs) / 2 })
      .filter((call) => !isBlockingRead(call) && !isHousekeeping(call) && !usage.longPolls.has(nameOf(call))),
  );
  return [...requests, ...calls].filter((one) => isInFlightAt(one, exitMs - TIMING_MS));
}

export const ignoresStop: Claim = {
  kind: 'ignores-stop',
  faults: ['stop'],
  needsNoCapture: true,
  evaluate: exitsByItself,
  texts: {
    'resilience.title.ignores-stop': ['Stop signal ignored', 'Signal d’arrêt ignoré', 'Señal de parada ignorada'],
    'resilience.kind.ignores-stop': [
      'ignores the stop signal',
      'ignore le signal d’arrêt',
      'ignora la señal de parada',
    ],
    'resilience.weak.ignores-stop': [
      '{from} keeps running after {signal}, and is killed after {time}',
      '{from} continue après {signal}, puis est tué après {time}',
      '{from} sigue en marcha tras {signal}, y se le mata tras {time}',
    ],
    'resilience.remedy.ignores-stop': [
      'Handle the signal, or name the right one in `stop_signal`. Process 1 ignores a signal that it does not handle: set `init: true`, and start the program with `exec` if a shell is process 1.',
      'Traitez le signal, ou indiquez le bon dans `stop_signal`. Le processus 1 ignore un signal qu’il ne traite pas : définissez `init: true`, et lancez le programme avec `exec` si un shell est le processus 1.',
      'Maneje la señal, o indique la correcta en `stop_signal`. El proceso 1 ignora una señal que no maneja: defina `init: true`, e inicie el programa con `exec` si el proceso 1 es un shell.',
    ],
    'resilience.said.killed-busy': [
      'killed after {time} with a request or call still in flight',
      'tué après {time} avec une requête ou un appel encore en cours',
      'matado tras {time} con una petición o llamada aún en curso',
    ],
    'resilience.said.stops': ['stops in {time}', 's’arrête en {time}', 'se detiene en {time}'],
  },
};
