/** The `export` command: writes a cluster as files that run without Orrery, or writes the course log. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { Argument, InvalidArgumentError, type Command } from 'commander';
import { writeAtomic } from '#containers/shared/atomic-write.ts';
import { OrreryError } from '#protocol/errors.ts';
import { DATANODES_MAX, WORKERS_MAX } from '#contract/names.ts';
import { exportRequest, type ExportRequest } from '#contract/inputs.ts';
import { COURSE_LOG_FILE } from '#core/cluster/course/course-log.ts';
import { EXPORT_FORMATS, type ExportFormat } from '#core/cluster/export/exported-cluster.ts';
import { writePrivateFile } from '../../shared/store/private-file.ts';
import { parseCoursePorts } from './cluster-options.ts';
import { withPanelOr } from '../../shared/command-line/panel-client.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';

/** Where an export is written. `out` is a folder, and `force` allows overwriting existing files. */
type ExportTarget = { out: string; force?: true };

export function addExportCommand(program: Command, act: RunAction): void {
  program
    .command('export')
    .description('export the running cluster, or a new one, as files that run without Orrery; or export the course log')
    .addArgument(
      new Argument('<format>', 'output format; course-log: the log of the latest run, in the course format').choices([
        ...EXPORT_FORMATS,
        'course-log',
      ]),
    )
    .option('--out <folder>', 'output directory (created if missing); - writes course-log to stdout', '.')
    .option('--workers <n>', 'number of workers (default: current number, or 3)', wholeNumber(0, WORKERS_MAX))
    .option('--datanodes <n>', 'number of datanodes (default: current number, or 3)', wholeNumber(0, DATANODES_MAX))
    .option(
      '--course-ports <names>',
      'course ports to publish or forward (default: current ports, or calculator,salad,lines)',
      parseCoursePorts,
    )
    .option(
      '--image <name>',
      "name of Orrery's image in a registry (default: the image in Docker)",
      parseField('image'),
    )
    .option(
      '--postgres [url]',
      'also store weather records in PostgreSQL: in a server of the export, or at this URL',
      parseField('postgres'),
    )
    .option('--force', 'overwrite existing files, keeping their secret')
    .action(
      (format: ExportFormat | 'course-log', { out, force, ...options }: ExportTarget & Omit<ExportRequest, 'format'>) =>
        act(async (ports) => {
          const target = { out, ...(force && { force }) };
          return format === 'course-log'
            ? exportCourseLog(ports, target)
            : exportTo(ports, { format, ...options }, target);
        }),
    );
}

const parseField =
  (name: 'image' | 'postgres') =>
  (text: string): string => {
    const { error } = exportRequest.shape[name].safeParse(text);
    if (error !== undefined) throw new InvalidArgumentError(error.issues[0]?.message ?? error.message);
    return text;
  };

/** The value of `--out` that means stdout. */
const STDOUT_TARGET = '-';

/** `export`: writes the running cluster, or a new one, as files into `target.out`. Overwrites only with --force. */
async function exportTo(ports: CommandPorts, options: ExportRequest, target: ExportTarget): Promise<void> {
  if (target.out === STDOUT_TARGET)
    throw new OrreryError('bad-usage', { reason: 'only course-log can be written to stdout' });
  const { factsOf, readEarlierExport } = await import('../export/earlier-export.ts');
  const earlier = await readEarlierExport(options.format, target.out);
  const request = { ...options, ...(earlier.secret !== undefined && { secret: earlier.secret }) };
  const files = await withPanelOr(
    ports.home,
    (client) => client.call('cluster.export', request),
    () => ports.exportCluster(request),
  );
  const paths = await prepareOutputPaths(
    files.map(({ name }) => name),
    target,
  );
  for (const [at, { text }] of files.entries()) {
    const file = paths[at] ?? '';
    // Make the file readable only by its owner, because the export contains the cluster secret.
    writePrivateFile(file, text);
    ports.stdout(`${file}\n`);
  }
  if (earlier.exists && earlier.secret === undefined)
    ports.stderr('warning: no secret could be read from the replaced files, so this export has a new one.\n');
  const { datanodes } = factsOf(files);
  if (earlier.datanodes - datanodes > 1) ports.stderr(scaleDownWarning(earlier.datanodes, datanodes));
}

const scaleDownWarning = (from: number, to: number): string =>
  `warning: this export has ${to} datanodes, and the one that it replaces had ${from}. If that one runs, records whose ` +
  'replicas are all on the removed datanodes become unavailable. Remove one at a time, and wait for the repairs.\n';

/** `export course-log`: exports the log of the current or most recent run. */
async function exportCourseLog(ports: CommandPorts, target: ExportTarget): Promise<void> {
  const forEachChunk = (write: (text: string) => unknown): Promise<void> => {
    const writeAll = async (chunks: AsyncIterable<string>): Promise<void> => {
      for await (const text of chunks) await write(text);
    };
    return withPanelOr(
      ports.home,
      (client) => writeAll(client.stream('course.log', undefined, new AbortController().signal)),
      () => writeAll(ports.courseLog()),
    );
  };
  if (target.out === STDOUT_TARGET) return forEachChunk(ports.stdout);
  const [file = ''] = await prepareOutputPaths([COURSE_LOG_FILE], target);
  await writeAtomic(file, (temporary) => forEachChunk((text) => temporary.writeFile(text)));
  ports.stdout(`${file}\n`);
}

/** Creates the folder and returns the file paths. Throws `bad-usage` if a file exists, unless `force` is set. */
async function prepareOutputPaths(names: readonly string[], { out, force }: ExportTarget): Promise<string[]> {
  await mkdir(out, { recursive: true });
  const filePaths = names.map((name) => path.join(out, name));
  for (const file of force ? [] : filePaths) {
    if (existsSync(file))
      throw new OrreryError('bad-usage', { reason: `${file} already exists; use --force to overwrite it` });
  }
  return filePaths;
}
