/** Prints what a `resilience` run without `--request` has tried, and the links that the user can name. */
import type { RequestOffer, ResilienceRun } from '#contract/resilience-schema.ts';
import { isDiscoveryNote, unreachedIn } from '#core/compose/resilience/result/discovery-notes.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';

const ALIGNED_MAX = 60;

/**
 * A link's text as plain words. `#` starts no comment in cmd.exe or an interactive zsh, so the text must mean nothing to a
 * shell, and must not look like an option.
 */
const asWords = (text: string): string =>
  text.match(/[\p{Lu}\p{Ll}\p{Lo}\p{Nd}](?:[\p{Lu}\p{Ll}\p{Lo}\p{Nd}\p{Mn}\p{Mc}.-])*/gu)?.join(' ') ?? '';

/** The offer as options that can be pasted, after an empty line. Empty if the run had named requests. */
export function offerLines(offer: RequestOffer | undefined, report: Parameters<typeof unreachedIn>[0]): string[] {
  if (offer === undefined) return [];
  const unreached = unreachedIn(report).join(', ');
  const goal = unreached === '' ? 'To test more' : `To reach ${unreached}`;
  const copy = 'For a write, or a page behind a login, pass a browser’s “Copy as cURL” to --request.';
  if (offer.links.length === 0)
    return unreached === '' || offer.sent.length === 0 ? [] : ['', `${goal}, name requests. ${copy}`];
  const rows = [...offer.sent.map((request) => ({ request, text: 'sent in this run' })), ...offer.links].map(
    ({ request, text }) => ({ option: `--request "${request}"`, words: asWords(text) }),
  );
  const width = Math.min(ALIGNED_MAX, Math.max(...rows.map(({ option }) => option.length)));
  return [
    '',
    `${goal}, name requests; only those are then sent, many times. Choose links that change no data:`,
    ...rows.map(({ option, words }) => `  ${words === '' ? option : `${option.padEnd(width)}  # ${words}`}`),
    copy,
  ];
}

/** Explains a run that ended with `no-traffic`, and so has no report to print. */
export function printNothingToTest(
  ports: Pick<CommandPorts, 'stdout' | 'stderr'>,
  run: ResilienceRun | undefined,
  { json }: { json?: true },
): void {
  const notes = run?.report?.notes ?? [];
  const tried = notes.filter(isDiscoveryNote).map((note) => `${englishText(note)}.`);
  for (const line of [...tried, ...offerLines(run?.offer, {})]) ports.stderr(`${line}\n`);
  if (!json) return;
  const links = run?.offer?.links ?? [];
  ports.stdout(
    `${JSON.stringify({ outcome: 'inconclusive', code: 'no-traffic', notes: notes.map(englishText), links })}\n`,
  );
}
