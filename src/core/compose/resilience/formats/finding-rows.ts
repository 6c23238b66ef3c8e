/** The labelled rows of a finding in English, which the terminal, Markdown and HTML share. Pure. */
import { inEnglish } from '../../../shared/texts.ts';
import { isService } from '../edge.ts';
import type { LogLine, LogTexts } from '../logs/circumstances.ts';
import { culpritOf } from '../result/causes.ts';
import { checksToRepeat, type WeakSpot } from '../result/comparison.ts';
import type { Finding, ServiceSetting } from '../result/finding.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

export type RowOptions = {
  /** Lists every setting with the link to its documentation, and in a terminal every check. */
  isVerbose?: boolean;
  /** Gives the first description, circumstance and log line. */
  isBrief?: boolean;
  /** Only for a terminal: log text must reach no file. */
  outputs?: LogTexts;
  /** Paths in this folder, whose name ends with a separator, are shown relative to it. */
  folder?: string;
};
type Row = { label: 'Seen' | 'When' | 'Log' | 'Fix'; texts: string[] };

export function findingRows(finding: Finding, options: RowOptions): Row[] {
  const { seen, when, logNotes, fix, settings, moreSettings } = finding;
  const { isVerbose = false, isBrief = false } = options;
  const advice = [...settings, ...(isVerbose ? moreSettings : [])].map((one) => settingText(one, isVerbose));
  const notes = logNotes.filter(({ text }) => !isBrief || text !== 'resilience.log.nothing');
  const rows: Row[] = [
    { label: 'Seen', texts: seen.map((one) => `${englishText(one)}.`) },
    {
      label: 'When',
      texts: [isBrief ? briefly(when) : `${joinMessages(when)}.`],
    },
    { label: 'Log', texts: [...logTexts(finding, options), ...notes.map((note) => `${englishText(note)}.`)] },
    { label: 'Fix', texts: [[...fix.map(englishText), ...ignoreOffer(finding)].join(' '), ...advice] },
  ];
  return rows
    .filter(({ texts }) => texts.length > 0)
    .map(({ label, texts }) => ({ label, texts: isBrief && label !== 'Fix' ? texts.slice(0, 1) : texts }));
}

/** The Check command names all faults and connections. */
function briefly(when: Finding['when']): string {
  if (when.length <= 2) return `${joinMessages(when)}.`;
  const first = when.slice(0, 1).map(({ text, values }) => ({ text, values: { ...values, others: 'none' } }));
  return `${joinMessages(first)}; also in other checks.`;
}

export function logTexts({ log, weaknesses }: Finding, { outputs = {}, folder = '' }: RowOptions): string[] {
  const textOf = ({ key, service, source = '', code = '' }: LogLine): string | [] => {
    const text = `${source.startsWith(folder) ? source.slice(folder.length) : source}  ${outputs[key] ?? code}`.trim();
    if (text === '') return [];
    return weaknesses.every((one) => culpritOf(one) === service) ? text : `${service}: ${text}`;
  };
  return [...new Set(log.flatMap(textOf))];
}

function settingText({ services, program, setting, note, docs, isPresent }: ServiceSetting, hasLink: boolean): string {
  const remark = isPresent ? 'the source has this already: check that it applies here' : note && inEnglish(note);
  return `${program} in ${services.join(', ')}: \`${setting}\`${remark ? ` (${remark})` : ''}.${hasLink ? ` See ${docs}` : ''}`;
}

/** Only the user knows whether a place is a mere log. That is no option if all places are wrong. */
function ignoreOffer({ weaknesses }: Finding): string[] {
  const { destinations = [], totals = [] } = weaknesses[0]?.proof ?? {};
  const all = [...destinations, ...totals];
  const named = new Set(String(weaknesses[0]?.said.values?.['places']).split(', '));
  const wrong = all.filter(({ store, name }) => named.has(`${store}: ${name}`));
  const hasOther = (destinations.length > 0 ? destinations : totals).some((place) => !wrong.includes(place));
  // A name comes from the store, and must not reach a shell with special characters.
  if (wrong.length === 0 || !hasOther || wrong.some(({ name }) => /[^\w.:* -]/.test(name))) return [];
  const options = wrong.map(({ name }) => `--ignore-destination ${/^[\w.]+$/.test(name) ? name : `"${name}"`}`);
  return [`If that data is expendable: ${options.join(' ')}`];
}

/** The options that repeat what led to these weak spots. Double quotes work in every shell. */
export function checkOptions(report: ResilienceReport, weakSpots: readonly WeakSpot[]): string {
  const { edges, faults } = checksToRepeat(report, weakSpots);
  const only = new Set(edges.map((edge) => `--only ${isService(edge) ? edge.from : `"${edge.from} -> ${edge.to}"`}`));
  return `${[...only].join(' ')} --faults ${faults.join(',')}`;
}
