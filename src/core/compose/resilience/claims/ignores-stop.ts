/** Claim: a service exits by itself once it is told to stop and has finished its work. */
import { hasResponse, isBlockingRead, isHousekeeping, isInFlightAt, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { routinesOf } from '../facts/stalls.ts';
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
  const values = { from: service.service, signal: service.stopSignal };
  const isListening = !hasStoppedListening(facts, stop);
  const to = isListening ? droppedCallee(facts, stop) : undefined;
  if (to !== undefined)
    return violated(
      timed('resilience.weak.ignores-stop.unfinished', service.graceMs, { ...values, to }),
      'connection',
      [],
      {
        label: message('resilience.kind.ignores-stop.lingers'),
        remedy: message('resilience.remedy.ignores-stop.unfinished'),
      },
    );
  if (isListening)
    return violated(timed('resilience.weak.ignores-stop', service.graceMs, values), 'connection', [], {
      topic: 'ignores-stop',
    });
  // A missing signal handler shows every time. An exit can be held up now and then, above all on a busy machine.
  return violated(timed('resilience.weak.ignores-stop.lingers', service.graceMs, values), 'connection', [], {
    label: message('resilience.kind.ignores-stop.lingers'),
    remedy: message('resilience.remedy.ignores-stop.lingers'),
    ifUnconfirmed: timed('resilience.said.killed-once', service.graceMs),
  });
}

/** Whether the service refused every new request in the second half of its grace period, which shows that it got the signal. */
function hasStoppedListening({ timeline, edge }: CheckFacts, { exitMs, graceMs }: Stop): boolean {
  const requests = timeline.inbound(edge.from, { startMs: exitMs - graceMs / 2, endMs: exitMs - TIMING_MS });
  return requests.some(({ outcome }) => outcome === 'refused') && !requests.some(hasResponse);
}

/** A callee to which the service's background work went until the signal, and not in the second half of the grace period. */
function droppedCallee(facts: CheckFacts, { signalMs, exitMs, graceMs }: Stop): string | undefined {
  const { timeline, edge, trial } = facts;
  if (timeline.gaps.some(({ service, atMs }) => service === edge.from && atMs >= trial.atMs)) return undefined;
  const late = { startMs: exitMs - graceMs / 2, endMs: exitMs };
  const before = { startMs: signalMs - graceMs / 2, endMs: signalMs };
  const [usage] =
    [...Map.groupBy(routinesOf(facts, edge.from), (routine) => routine.usage)].find(
      ([{ traffic }, routines]) =>
        (traffic.intervalMs ?? Infinity) < graceMs / 4 &&
        routines.some((routine) => routine.successesIn(before) > 0) &&
        routines.every((routine) => routine.successesIn(late) === 0),
    ) ?? [];
  return usage?.to;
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
    'resilience.title.ignores-stop': [
      'No exit after the stop signal',
      'Pas de sortie après le signal d’arrêt',
      'No termina tras la señal de parada',
    ],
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
    'resilience.kind.ignores-stop.lingers': ['does not exit', 'ne quitte pas', 'no termina'],
    'resilience.weak.ignores-stop.lingers': [
      '{from} stops listening after {signal}, but does not exit, and is killed after {time}',
      '{from} cesse d’écouter après {signal}, mais ne quitte pas, puis est tué après {time}',
      '{from} deja de escuchar tras {signal}, pero no termina, y se le mata tras {time}',
    ],
    'resilience.remedy.ignores-stop.lingers': [
      'After the last request, close idle connections, pools and timers, or exit explicitly. If the cleanup needs longer, raise `stop_grace_period`.',
      'Après la dernière requête, fermez les connexions inactives, les pools et les minuteurs, ou quittez explicitement. Si le nettoyage demande plus de temps, augmentez `stop_grace_period`.',
      'Tras la última petición, cierre las conexiones inactivas, los pools y los temporizadores, o salga explícitamente. Si la limpieza necesita más tiempo, aumente `stop_grace_period`.',
    ],
    'resilience.weak.ignores-stop.unfinished': [
      '{from} begins to stop after {signal}, but does not finish: its calls to {to} end, and it is killed after {time}',
      '{from} commence à s’arrêter après {signal}, mais ne termine pas : ses appels à {to} cessent, puis il est tué après {time}',
      '{from} empieza a detenerse tras {signal}, pero no acaba: sus llamadas a {to} cesan, y se le mata tras {time}',
    ],
    'resilience.remedy.ignores-stop.unfinished': [
      'Wait for the jobs in progress before closing their connections, and then exit explicitly. If that needs longer, raise `stop_grace_period`.',
      'Attendez les tâches en cours avant de fermer leurs connexions, puis quittez explicitement. Si cela demande plus de temps, augmentez `stop_grace_period`.',
      'Espere a las tareas en curso antes de cerrar sus conexiones, y luego salga explícitamente. Si hace falta más tiempo, aumente `stop_grace_period`.',
    ],
    'resilience.said.killed-once': [
      'in one of two attempts it stopped listening, but was killed after {time}',
      'à l’une de deux tentatives, il a cessé d’écouter, mais a été tué après {time}',
      'en uno de dos intentos dejó de escuchar, pero se le mató tras {time}',
    ],
    'resilience.said.killed-busy': [
      'killed after {time} with a request or call still in flight',
      'tué après {time} avec une requête ou un appel encore en cours',
      'matado tras {time} con una petición o llamada aún en curso',
    ],
    'resilience.said.stops': ['stops in {time}', 's’arrête en {time}', 'se detiene en {time}'],
  },
};
