/** `records`: command-line client of the record API. File errors throw bad-usage. */
import { readFileSync, writeFileSync } from 'node:fs';
import { type Command, InvalidArgumentError } from 'commander';
import { OrreryError } from '#protocol/errors.ts';
import { printable } from '#protocol/untrusted-text.ts';
import { LIST_LIMIT_MAX } from '#containers/cluster/protocol/record-limits.ts';
import type { RecordListResponse, RecordSummary } from '#containers/cluster/protocol/records.ts';
import type { Client, InputOf } from '#contract/contract.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { describeOutcome, EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import { withPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { withFile } from '../../shared/command-line/user-files.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

type PutOptions = { file?: string; type?: string; ifVersion?: number | 'absent' | null };
type ListOptions = { prefix: string; contains: string; search: string; limit: number; json?: true };

export function addRecordsCommands(program: Command, act: RunAction): void {
  const records = program.command('records').description('read and write the records of the running cluster');
  records
    .command('get')
    .description('print a record; exits with 1 if it does not exist')
    .argument('<key>', 'record key')
    .option('--out <file>', 'write its exact bytes to a file instead')
    .action((key: string, { out }: { out?: string }) => act((ports) => getRecord(ports, key, out)));
  records
    .command('put')
    .description('store a record; returns when all replicas have it on disk')
    .argument('<key>', 'record key')
    .argument('[value]', 'value, as text')
    .option('--file <file>', 'read the value from a file')
    .option('--type <type>', 'content type (default: text/plain, or application/octet-stream for a file)')
    .option('--if-version <n>', 'only if the record has this version, or "absent"', parseVersion)
    .action((key: string, value: string | undefined, options: PutOptions) =>
      act((ports) => putRecord(ports, key, value, options)),
    );
  records
    .command('delete')
    .description('delete a record; exits with 1 if it does not exist')
    .argument('<key>', 'record key')
    .option('--if-version <n>', 'only if the record has this version', wholeNumber(0, Number.MAX_SAFE_INTEGER))
    .action((key: string, { ifVersion = null }: { ifVersion?: number | null }) =>
      act((ports) => deleteRecord(ports, { key, ifVersion })),
    );
  records
    .command('list')
    .description('list records by key: key, version, bytes, content type, time written')
    .option('--prefix <text>', 'only keys with this prefix', '')
    .option('--contains <text>', 'only keys that contain this text', '')
    .option('--search <text>', 'only records with this text in their key or value, ignoring case and accents', '')
    .option('--limit <n>', 'maximum number of records', wholeNumber(1, 1_000_000), 1_000)
    .option('--json', 'print them as JSON')
    .action((options: ListOptions) => act((ports) => listRecords(ports, options)));
}

function parseVersion(text: string): number | 'absent' {
  if (text === 'absent') return text;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a version number or "absent".');
}

/** How long a request may take before a notice is printed. Requests block while the datanodes are down. */
const SLOW_NOTICE_MS = 1_000;

/** Runs `use` with a client of the running panel, and prints a notice if the response is slow. */
async function withSlowNotice<T>(ports: CommandPorts, use: (client: Client) => Promise<T>): Promise<T> {
  const timer = setTimeout(() => {
    ports.stderr('no response yet: the datanodes may be down (see orrery ps)\n');
  }, SLOW_NOTICE_MS);
  try {
    return await withPanel(ports.home, use);
  } finally {
    clearTimeout(timer);
  }
}

async function getRecord(ports: CommandPorts, key: string, out?: string): Promise<void> {
  const record = await withSlowNotice(ports, (client) => client.call('records.read', { key }));
  if (record === null) throw new OrreryError('not-found', { what: `Record ${JSON.stringify(key)}` });
  const bytes = Buffer.from(record.valueBase64, 'base64');
  if (out !== undefined) return withFile(out, () => writeFileSync(out, bytes));
  const text = bytes.toString('utf8');
  // Detect invalid UTF-8: such bytes change when they are decoded and encoded again.
  if (!Buffer.from(text).equals(bytes)) {
    throw new OrreryError('bad-usage', { reason: 'This record is not text: use --out to write it to a file' });
  }
  ports.stdout(text.endsWith('\n') ? text : `${text}\n`);
}

async function putRecord(
  ports: CommandPorts,
  key: string,
  value: string | undefined,
  { file, type, ifVersion = null }: PutOptions,
): Promise<ExitCode> {
  if ((value === undefined) === (file === undefined)) {
    throw new OrreryError('bad-usage', { reason: 'Specify either a value or --file' });
  }
  const content =
    file === undefined
      ? ({ value: value ?? '', encoding: 'text', contentType: type ?? 'text/plain; charset=utf-8' } as const)
      : ({
          value: withFile(file, () => readFileSync(file)).toString('base64'),
          encoding: 'base64',
          contentType: type ?? 'application/octet-stream',
        } as const);
  const response = await withSlowNotice(ports, (client) => client.call('records.put', { key, ...content, ifVersion }));
  // After a successful put, `answer` is the record's new version.
  return reportOutcome(ports, response, `${key} version ${response.answer} on ${response.replicas.join(', ')}`);
}

async function deleteRecord(ports: CommandPorts, input: InputOf<'records.delete'>): Promise<ExitCode> {
  const response = await withSlowNotice(ports, (client) => client.call('records.delete', input));
  return reportOutcome(ports, response, `${input.key} deleted`);
}

/**
 * Prints the outcome of a write and returns the exit code, which is `inconclusive` if the outcome is unknown. `answer`
 * holds the error message of a failed write.
 */
function reportOutcome(ports: CommandPorts, { outcome, code, answer }: UserRequest, successText: string): ExitCode {
  if (outcome === 'ok') {
    ports.stdout(`${successText}\n`);
    return EXIT.done;
  }
  ports.stderr(`${describeOutcome(code ?? 'internal', answer)}\n`);
  return outcome === 'unknown' ? EXIT.inconclusive : EXIT.failed;
}

async function listRecords(ports: CommandPorts, { limit, json, ...filter }: ListOptions): Promise<void> {
  const all: RecordSummary[] = [];
  let after: string | null = null;
  await withSlowNotice(ports, async (client) => {
    do {
      const page = { ...filter, after, limit: Math.min(limit - all.length, LIST_LIMIT_MAX) };
      const { records, next }: RecordListResponse = await client.call('records.list', page);
      all.push(...records);
      after = next;
    } while (after !== null && all.length < limit);
  });
  if (json) ports.stdout(`${JSON.stringify(all)}\n`);
  else for (const record of all) ports.stdout(`${lineOf(record)}\n`);
  if (after !== null) ports.stderr(`output truncated at ${limit}: see --limit\n`);
}

/** Formats a record as tab-separated fields. The key is quoted if it contains a quote or a control character. */
function lineOf({ key, version, size, contentType, updatedAt }: RecordSummary): string {
  const displayKey = /["\p{Cc}]/u.test(key) ? printable(JSON.stringify(key)) : printable(key);
  return [displayKey, version, size, contentType, updatedAt].join('\t');
}
