/** The labelled rows of a finding in English, which the terminal, Markdown and HTML share. Pure. */
import { inEnglish } from '../../../shared/texts.ts';
import { isService } from '../edge.ts';
import { differenceRows } from '../experiments/report/difference-rows.ts';
import { withoutNumber } from '../experiments/model/write-row.ts';
import type { LogLine, LogTexts } from '../logs/circumstances.ts';
import { culpritOf } from '../result/causes.ts';
import { checksToRepeat } from '../result/comparison.ts';
import type { Finding, ServiceSetting } from '../result/finding.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

export type RowOptions = {
  /** Lists every setting with the link to its documentation, and in a terminal every check. */
  isVerbose?: boolean;
  /** Gives the first description, circumstance and log line, and leaves out `--ignore-destination`. */
  isBrief?: boolean;
  /** Only for a terminal: log text must reach no file. */
  outputs?: LogTexts;
  /** Paths in this folder, whose name ends with a separator, are shown relative to it. */
  folder?: string;
};
type Row = { label: 'Harm' | 'Seen' | 'Rows' | 'When' | 'Order' | 'Log' | 'Fix'; texts: string[] };

const NAMES_MAX = 2;
const ROWS_MAX = 3;

export function findingRows(finding: Finding, options: RowOptions): Row[] {
  const { seen, when, logNotes, fix, settings, moreSettings, writes } = finding;
  const { isVerbose = false, isBrief = false } = options;
  const advice = [...settings, ...(isVerbose ? moreSettings : [])].map((one) => settingText(one, options));
  const notes = logNotes.filter(({ text }) => !isBrief || text !== 'resilience.log.nothing');
  const rows: Row[] = [
    { label: 'Harm', texts: [...new Set(writes?.harm.map((one) => `${englishText(one)}.`))] },
    { label: 'Seen', texts: seen.map((one) => `${englishText(one)}.`) },
    { label: 'Rows', texts: rowTexts(finding, options) },
    { label: 'When', texts: [`${isBrief ? briefWhen(finding) : joinMessages(when)}.`] },
    { label: 'Order', texts: isBrief ? [] : (writes?.order.map(englishText) ?? []) },
    { label: 'Log', texts: [...logTexts(finding, options), ...notes.map((note) => `${englishText(note)}.`)] },
    { label: 'Fix', texts: [[...fix.map(englishText), ...(isBrief ? [] : ignoreOffer(finding))].join(' '), ...advice] },
  ];
  // A sandbox's second description names the other writes that have this cause.
  const isWhole = (label: Row['label']): boolean => !isBrief || label === 'Fix' || (label === 'Seen' && !!writes);
  return rows
    .filter(({ texts }) => texts.length > 0)
    .map(({ label, texts }) => ({ label, texts: isWhole(label) ? texts : texts.slice(0, 1) }));
}

function rowTexts({ writes }: Finding, { outputs, isVerbose }: RowOptions): string[] {
  const texts = differenceRows(writes?.differences ?? [], writes?.runMs ?? 0, outputs).map(
    ({ subject, expected, seen }) => `${subject}: ${englishText(seen)}, expected ${englishText(expected)}`,
  );
  return [...new Set(texts)].slice(0, isVerbose ? undefined : ROWS_MAX);
}

/** The most precise circumstance, and the number of other faults. The Check command names them all. */
function briefWhen({ when, writes }: Finding): string {
  if (writes) return joinMessages(when);
  const first = when.slice(0, 1).map(({ text, values = {} }) => {
    const names = String(values['names']).split(', ');
    const shown = names.length > NAMES_MAX ? `${names[0]} and ${names.length - 1} others` : names.join(', ');
    return { text, values: { ...values, names: shown, ...(when.length > 1 && { total: 0, others: 'none' }) } };
  });
  const others = new Set(when.map(({ text }) => text.replace(/call$/, 'cut'))).size - 1;
  const rest = others > 0 ? `; +${others} ${others === 1 ? 'fault' : 'faults'}` : '; also elsewhere';
  return joinMessages(first) + (when.length > 1 ? rest : '');
}

export function logTexts({ log, weaknesses }: Finding, { outputs = {}, folder = '' }: RowOptions): string[] {
  const textOf = ({ key, service, source = '', code = '' }: LogLine): string | [] => {
    const text = `${source.startsWith(folder) ? source.slice(folder.length) : source}  ${outputs[key] ?? code}`.trim();
    if (text === '') return [];
    return weaknesses.every((one) => culpritOf(one) === service) ? text : `${service}: ${text}`;
  };
  return [...new Set(log.flatMap(textOf))];
}

function settingText(advice: ServiceSetting, { isVerbose, isBrief }: RowOptions): string {
  const { services, setting, note, docs, isPresent } = advice;
  const program = isBrief ? advice.program.replace(/ \(.*\)$/, '') : advice.program;
  const remark = isPresent ? 'the source has this already: check that it applies here' : note && inEnglish(note);
  return `${program} in ${services.join(', ')}: \`${setting}\`${remark ? ` (${remark})` : ''}.${isVerbose ? ` See ${docs}` : ''}`;
}

/** Only the user knows whether a place is a mere log, or a POST a mere question. That is no option if all places are wrong. */
export function ignoreOffer({ kind, weaknesses, writes }: Finding): string[] {
  if (
    writes &&
    (kind === 'repeated-write' || kind === 'race') &&
    writes.differences.length > 0 &&
    writes.differences.every(({ op, table }) => op === 'call' && table.startsWith('POST /'))
  )
    return ignoreOptions(
      writes.differences.map(({ table }) => table),
      'that call only computes a result',
    );
  if (writes) return writes.isShared ? ignoreOptions(writes.places.map((place) => place.replace(/^[^:]*: /, ''))) : [];
  const { destinations = [], totals = [] } = weaknesses[0]?.proof ?? {};
  const all = [...destinations, ...totals];
  const named = new Set(String(weaknesses[0]?.said.values?.['places']).split(', '));
  const wrong = all.filter(({ store, name }) => named.has(`${store}: ${name}`));
  const hasOther = (destinations.length > 0 ? destinations : totals).some((place) => !wrong.includes(place));
  return hasOther ? ignoreOptions(wrong.map(({ name }) => name)) : [];
}

function ignoreOptions(names: readonly string[], condition = 'that data is expendable'): string[] {
  // A name comes from the store, and must not reach a shell with special characters.
  if (names.length === 0 || names.some((name) => /[^\w.:*/ -]/.test(name))) return [];
  const options = names.map((name) => `--ignore-destination ${/^[\w.]+$/.test(name) ? name : `"${name}"`}`);
  return [`If ${condition}: ${options.join(' ')}`];
}

/** The options that repeat what led to these findings. Double quotes work in every shell. */
export function checkOptions(report: ResilienceReport, findings: readonly Finding[]): string {
  const [{ writes } = {}] = findings;
  // A path comes from the application, and must not reach a shell with special characters.
  const optionFor = (request: string): string => `--write "${withoutNumber(request).replaceAll(/["$`\\!%]/g, '*')}"`;
  if (writes) return `${[...new Set(writes.requests.map(optionFor))].join(' ')} --faults ${writes.faults.join(',')}`;
  const weaknesses = findings.flatMap((finding) => finding.weaknesses);
  // An earlier release found these under traffic. Only experiments can show them now.
  const counted = new Set(weaknesses.flatMap(({ proof, race }) => (proof ?? race)?.request ?? []));
  if (counted.size > 0) return [...counted].map(optionFor).join(' ');
  const { edges, faults } = checksToRepeat(report, weaknesses);
  const only = new Set(edges.map((edge) => `--only ${isService(edge) ? edge.from : `"${edge.from} -> ${edge.to}"`}`));
  return `${[...only].join(' ')} --faults ${faults.join(',')}`;
}
