/** A write whose call to a provider is blocked does not run the code after that call, so no experiment can pass it. */
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { REPORTED_WITHIN_MS } from '../../resilience/facts/calls.ts';
import { message, type ResilienceMessage } from '../../resilience/message.ts';
import type { OutsideCall } from '../../outside/outside-calls.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** A timer that calls the outside may fall into one round by chance. */
const ROUNDS = 2;

const nameOf = ({ host }: OutsideCall): string => host.replace(/:\d+$/, '');
const callsTo = (name: string, calls: readonly OutsideCall[]): number =>
  calls.reduce((sum, call) => sum + (nameOf(call) === name ? call.calls : 0), 0);

/**
 * Returns why the write is not tested, if it calls the outside more often than the idle project does. `earlier` are the
 * blocked calls from before its plain repeats.
 */
export async function whyBlocked(
  { bench: { blocked, clock }, experiments }: Context,
  tester: Tester,
  { write, earlier }: { write: number; earlier: readonly OutsideCall[] },
): Promise<ResilienceMessage | null> {
  const waitMs = experiments.normalOf(write).lateMs + POLL_PERIOD_MS;
  const callsAfter = async (sent: number[]): Promise<OutsideCall[]> => {
    await tester.attempt({ write, sent }, () => waitMs);
    await clock.sleep(REPORTED_WITHIN_MS);
    return blocked.list;
  };
  let latest = blocked.list;
  let names = [...new Set(latest.map(nameOf))].filter((name) => callsTo(name, latest) > callsTo(name, earlier));
  // Calls of the repeats may still be unreported.
  if (names.length > 0) latest = await callsAfter([]);
  for (let round = 0; round < ROUNDS && names.length > 0; round += 1) {
    const [before, idle, sent] = [latest, await callsAfter([]), await callsAfter([write])];
    names = names.filter(
      (name) => callsTo(name, sent) - callsTo(name, idle) > callsTo(name, idle) - callsTo(name, before),
    );
    latest = sent;
  }
  // A host's longest name has its port.
  const longest = latest.toSorted((a, b) => b.host.length - a.host.length);
  const hosts = names.map((name) => longest.find((call) => nameOf(call) === name)?.host).join(', ');
  return hosts === '' ? null : message('resilience.write.untested.blocked', { hosts });
}
