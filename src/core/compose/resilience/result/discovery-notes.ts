/** What a run without named requests has tried, as notes of its report. Pure. */
import { message, type ResilienceMessage } from '../message.ts';
import type { ResilienceReport } from './report.ts';

const OUTCOMES = [
  'kept',
  'shallow',
  'unobserved',
  'unstable',
  'redundant',
  'redirect',
  'other-content',
  'no-response',
  'skipped',
  'outside',
] as const;
/** A number is the error status for which the request was not kept. */
export type AttemptOutcome = (typeof OUTCOMES)[number] | number;
/** `port` is such as `web:8000`. `path` is masked, and names the end of any redirects, as in `/ → /login`. */
export type Attempt = { port: string; path: string; outcome: AttemptOutcome };

/** One note for each outcome, and one that counts the links. */
export function discoveryNotes(attempts: readonly Attempt[], linkCount: number): ResilienceMessage[] {
  const rank = (outcome: AttemptOutcome): number => (typeof outcome === 'number' ? outcome : OUTCOMES.indexOf(outcome));
  const groups = [...Map.groupBy(attempts, ({ outcome }) => outcome)].toSorted(([a], [b]) => rank(a) - rank(b));
  const notes = groups.map(([outcome, group]) => {
    const names = [...Map.groupBy(group, ({ port }) => port)]
      .map(([port, paths]) => port + paths.map(({ path }) => path).join(', '))
      .join('; ');
    return typeof outcome === 'number'
      ? message('resilience.discovery.status', { status: outcome, names })
      : message(`resilience.discovery.${outcome}`, { names });
  });
  return linkCount === 0 ? notes : [...notes, message('resilience.discovery.links', { count: linkCount })];
}

export const isDiscoveryNote = ({ text }: ResilienceMessage): boolean => text.startsWith('resilience.discovery.');

/** The services that only further requests can reach. */
export const unreachedIn = ({
  untested = [],
  silent = [],
}: Pick<ResilienceReport, 'untested' | 'silent'>): string[] => [
  ...new Set([...untested.flatMap(({ to, reason }) => (reason === 'rare' ? to : [])), ...silent]),
];
