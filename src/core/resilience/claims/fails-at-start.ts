/** Claim: a service that starts before its dependencies works once they are up. */
import { hasFailed } from '../../compose/requests.ts';
import { nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { message, timed } from '../message.ts';
import { awaitsRecovery, holds, inconclusive, violated, type Claim } from './claim.ts';
import { STALE_ADDRESS_MS } from './no-recovery.ts';

/** The dependencies return this long after the service first tried them. */
const OUTAGE_MS = 3_000;
/** Maximum wait for that first attempt. */
const FIRST_ATTEMPT_MS = 30_000;

export const failsAtStart: Claim = {
  kind: 'fails-at-start',
  faults: ['start'],
  needsRestart: true,
  evaluate(facts) {
    const { timeline, edge, trial, during, after, recovery, usage, normal } = facts;
    const service = edge.from;
    const start = timeline.starts.find(
      (one) => one.service === service && one.atMs >= (trial.phases.signalled ?? Infinity),
    );
    // The first trial's pass must not stand for a follow-up that did not take place.
    if (start === undefined)
      return inconclusive(message('resilience.said.not-restarted'), {
        awaits: 'fault',
        ...(trial.isFollowUp && { isContrary: true }),
      });
    // The callee's tap sees the first attempts, which come before the service has a new tap of its own.
    const starting = { startMs: start.atMs, endMs: during.endMs };
    const refused = normal.usages
      .filter(({ from }) => from === service)
      .flatMap((one) => [...timeline.seen(one, starting, 'callee'), ...timeline.seen(one, starting, 'caller')])
      .filter((call) => hasFailed(call) || call.outcome === 'sent');
    const exit = timeline.crashesOf(service, start.atMs)[0];
    const triedMs = refused.reduce((firstMs, { startMs }) => Math.min(firstMs, startMs), exit?.atMs ?? Infinity);
    const untried = message('resilience.said.silent');
    if (after === null || recovery === null) {
      const isDue =
        triedMs === Infinity ? during.endMs - start.atMs < FIRST_ATTEMPT_MS : during.endMs - triedMs < OUTAGE_MS;
      return isDue ? inconclusive(untried, { awaits: 'fault' }) : awaitsRecovery();
    }
    if (timeline.staysDown(service)) {
      const awaited = timeline.services.get(service)?.awaited ?? [];
      const needed = refused.length > 0 ? refused : facts.usages;
      if (needed.every(({ to }) => awaited.includes(to)))
        return holds([start], () => message('resilience.said.awaits-health'));
      const description = message(`resilience.weak.fails-at-start.${trial.isFollowUp ? 'name' : 'exit'}`, {
        from: service,
        code: exit?.exitCode ?? '?',
      });
      return violated(description, 'connection', refused.slice(0, 2), { topic: 'fails-at-start' });
    }
    // The trial without names only asks whether the service exits. Its dependencies may be slow to return.
    if (trial.isFollowUp) return holds([start]);
    if (recovery.missing.length === 0) {
      if (triedMs === Infinity) return inconclusive(untried);
      return holds([start, ...refused], () => [
        ...(exit ? [message('resilience.said.revived')] : []),
        timed('resilience.said.works-after', recovery.recoveredMs ?? 0),
      ]);
    }
    const waitedMs = after.endMs - after.startMs;
    const unseen = message('resilience.said.recovery-unseen');
    if (waitedMs < STALE_ADDRESS_MS + 2 * nextRequestWithinMs(usage.traffic))
      return inconclusive(unseen, { awaits: 'recovery' });
    // A service that serves all of its requests has only had no reason to call.
    const requests = timeline.inbound(service, after);
    if (requests.length > 0 && !requests.some(normal.fails) && !recovery.missing.includes('pushed'))
      return inconclusive(unseen, { isContrary: true });
    const description = timed('resilience.weak.fails-at-start', waitedMs, { from: service });
    return violated(description, 'connection', [...refused.slice(0, 1), ...requests.slice(-1)], {
      topic: 'fails-at-start',
    });
  },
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
