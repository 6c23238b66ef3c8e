/** Claim: a service that starts before its dependencies works once they are up. */
import { hasFailed } from '../../project/requests.ts';
import { hasResponse } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Recovery } from '../facts/recovery.ts';
import { isLoading } from '../facts/stalls.ts';
import { isStarting } from '../facts/symptoms.ts';
import { isRare, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { message, timed } from '../message.ts';
import type { Call, EventOf } from '../recording/events.ts';
import type { Exit, TimeRange } from '../recording/timeline.ts';
import { awaitsRecovery, holds, inconclusive, violated, type Claim, type Result } from './claim.ts';
import { STALE_ADDRESS_MS } from './no-recovery.ts';

/** The dependencies return this long after the service first tried them. */
const OUTAGE_MS = 3_000;
/** Maximum wait for that first attempt, unless the service does not even listen yet. */
const FIRST_ATTEMPT_MS = 30_000;

function worksAfterEarlyStart(facts: CheckFacts): Result {
  const { timeline, edge, trial, during, after, recovery } = facts;
  const signalMs = trial.phases.signalled ?? Infinity;
  const start = timeline.starts.find(({ service, atMs }) => service === edge.from && atMs >= signalMs);
  if (start === undefined) return inconclusive(message('resilience.said.not-restarted'), { awaits: 'fault' });
  const refused = refusedCalls(facts, start.atMs);
  const [exit] = timeline.crashesOf(edge.from, start.atMs);
  const triedMs = refused.reduce((firstMs, { startMs }) => Math.min(firstMs, startMs), exit?.atMs ?? Infinity);
  if (after === null || recovery === null) {
    const endMs = triedMs === Infinity ? start.atMs + FIRST_ATTEMPT_MS : triedMs + OUTAGE_MS;
    const isSlow = (): boolean =>
      isStarting(timeline, edge.from, during.endMs) || (facts.isStarved && isLoading(facts, edge.from, during.endMs));
    return during.endMs < endMs || (triedMs === Infinity && isSlow())
      ? inconclusive(message('resilience.said.silent'), { awaits: 'fault' })
      : awaitsRecovery();
  }
  const startup = { start, refused, exit, triedMs };
  if (timeline.staysDown(edge.from)) return stayedDown(facts, startup);
  // The trial without names only asks whether the service exits. Its dependencies may be slow to return.
  return trial.isFollowUp ? holds([start]) : worksAgain(facts, startup, after, recovery);
}

/** The service's calls that were refused after its start. The callee's tap sees those before the service has a new tap. */
function refusedCalls({ timeline, normal, edge, during }: CheckFacts, startMs: number): Call[] {
  const starting = { startMs, endMs: during.endMs };
  return normal.usages
    .filter(({ from }) => from === edge.from)
    .flatMap((one) => [...timeline.seen(one, starting, 'callee'), ...timeline.seen(one, starting, 'caller')])
    .filter((call) => hasFailed(call) || call.outcome === 'sent');
}

/** What the service did between its start and the return of its dependencies. `triedMs` is Infinity if it did nothing. */
type Startup = { start: EventOf<'started'>; refused: Call[]; exit: Exit | undefined; triedMs: number };

function stayedDown({ timeline, edge, trial, usages }: CheckFacts, { start, refused, exit }: Startup): Result {
  const awaited = timeline.services.get(edge.from)?.awaited ?? [];
  if (!trial.isFollowUp && (refused.length > 0 ? refused : usages).every(({ to }) => awaited.includes(to)))
    return holds([start], () => message('resilience.said.awaits-health'));
  const description = message(`resilience.weak.fails-at-start.${trial.isFollowUp ? 'name' : 'exit'}`, {
    from: edge.from,
    code: exit?.exitCode ?? '?',
  });
  return violated(description, 'connection', refused.slice(0, 2), { topic: 'fails-at-start' });
}

/** A service works when its calls succeed, and a request too: it may run its migrations long before it listens. */
function worksAgain(facts: CheckFacts, startup: Startup, after: TimeRange, recovery: Recovery): Result {
  const { missing, recoveredMs, witnesses } = recovery;
  const { timeline, edge, usage, normal } = facts;
  const requests = timeline.inbound(edge.from, after);
  const served = requests.find((request) => hasResponse(request) && !normal.fails(request));
  const getsRequests = facts.usages.some(({ parents, traffic }) => parents.size > 0 && !isRare(traffic));
  if (missing.length === 0 && (served !== undefined || !getsRequests)) {
    if (startup.triedMs === Infinity) return inconclusive(message('resilience.said.silent'));
    const servedMs = getsRequests ? (served?.endMs ?? 0) - after.startMs : 0;
    return holds([startup.start, ...startup.refused], () => [
      ...(startup.exit ? [message('resilience.said.revived')] : []),
      timed('resilience.said.works-after', Math.max(recoveredMs ?? 0, servedMs)),
    ]);
  }
  const waitedMs = after.endMs - after.startMs;
  if (waitedMs < STALE_ADDRESS_MS + 2 * nextRequestWithinMs(usage.traffic)) return awaitsRecovery();
  // A slow start is no defect, if the service has reached its dependencies, or has lacked the CPU to try them.
  const lacksCpu = facts.isStarved && startup.refused.every(({ startMs }) => startMs < timeline.startedMs(edge.from));
  const isSlow =
    isStarting(timeline, edge.from, after.endMs) || (facts.isOpen && isLoading(facts, edge.from, after.endMs));
  if ((witnesses.length > 0 || lacksCpu) && isSlow) return awaitsRecovery();
  // A service whose calls succeed may still be starting. One that serves all of its requests has had no reason to call.
  const servesAll = requests.length > 0 && !requests.some(normal.fails) && !missing.includes('pushed');
  if (missing.length === 0 || servesAll)
    return inconclusive(message('resilience.said.recovery-unseen'), { isContrary: true });
  const description = timed('resilience.weak.fails-at-start', waitedMs, { from: edge.from });
  const examples = [...startup.refused.slice(0, 1), ...requests.slice(-1)];
  return violated(description, 'connection', examples, { topic: 'fails-at-start' });
}

export const failsAtStart: Claim = {
  kind: 'fails-at-start',
  faults: ['start'],
  supersedes: ['no-recovery'],
  needsRestart: true,
  evaluate: worksAfterEarlyStart,
  texts: {
    'resilience.title.fails-at-start': [
      'Start order matters',
      'L’ordre de démarrage compte',
      'El orden de arranque importa',
    ],
    'resilience.kind.fails-at-start': ['fails at start', 'échoue au démarrage', 'falla al arrancar'],
    'resilience.weak.fails-at-start': [
      'Started before its dependencies, {from} still does not work {time} after they are back',
      'Démarré avant ses dépendances, {from} ne fonctionne toujours pas {time} après leur retour',
      'Arrancado antes que sus dependencias, {from} sigue sin funcionar {time} después de su vuelta',
    ],
    'resilience.weak.fails-at-start.exit': [
      'Started before its dependencies, {from} exits with code {code} and stays down',
      'Démarré avant ses dépendances, {from} s’arrête avec le code {code} et reste arrêté',
      'Arrancado antes que sus dependencias, {from} termina con el código {code} y no vuelve',
    ],
    'resilience.weak.fails-at-start.name': [
      'While the name of a dependency does not resolve yet, {from} exits with code {code} and stays down; it is not in `depends_on`',
      'Tant que le nom d’une dépendance ne se résout pas, {from} s’arrête avec le code {code} et reste arrêté ; elle manque dans `depends_on`',
      'Mientras el nombre de una dependencia no se resuelve, {from} termina con el código {code} y no vuelve; falta en `depends_on`',
    ],
    'resilience.remedy.fails-at-start': [
      'Retry the first connection with backoff. Or exit, and set `restart: on-failure` or `condition: service_healthy` in `depends_on`.',
      'Réessayez la première connexion avec un backoff. Ou quittez, et définissez `restart: on-failure` ou `condition: service_healthy` dans `depends_on`.',
      'Reintente la primera conexión con backoff. O salga, y defina `restart: on-failure` o `condition: service_healthy` en `depends_on`.',
    ],
    'resilience.unseen.start-names': [
      'not seen: whether the service starts while the names of {names} do not resolve; its program is unknown, and `depends_on` lacks them',
      'non observé : si le service démarre tant que les noms de {names} ne se résolvent pas ; son programme est inconnu, et ils manquent dans `depends_on`',
      'no observado: si el servicio arranca mientras los nombres de {names} no se resuelven; su programa es desconocido, y faltan en `depends_on`',
    ],
    'resilience.said.awaits-health': [
      'exits, but Compose starts it only after its dependencies are healthy',
      's’arrête, mais Compose ne le démarre qu’une fois ses dépendances saines',
      'termina, pero Compose solo lo arranca cuando sus dependencias están sanas',
    ],
    'resilience.said.works-after': [
      'works {time} after its dependencies',
      'fonctionne {time} après ses dépendances',
      'funciona {time} después que sus dependencias',
    ],
  },
};
