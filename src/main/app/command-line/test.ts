/** The `test` command: runs scenarios one after another. It runs its own panel, separate from the user's. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Command, Option } from 'commander';
import { describeReach, needsConsent, scenarioTargetsOf } from '#core/shared/scenario/reach.ts';
import { junitXml } from '#core/shared/scenario/report-junit.ts';
import { scenariosHtml } from '#core/shared/scenario/report-scenarios.ts';
import {
  describeAction,
  describeCoverage,
  describeExpected,
  describeActual,
  describeOperations,
} from '#core/shared/scenario/result-text.ts';
import { type LiveScenarioEntry, overallVerdict, type ScenarioResult } from '#core/shared/scenario/scenario-result.ts';
import { isProject, onEngine } from '#core/shared/scenario/scenario-schema.ts';
import { toOpenProjectInput } from '../../shared/scenario/open-system.ts';
import { runScenario, unfinishedResult } from '../../shared/scenario/run-scenario.ts';
import { readScenarios, type ScenarioFile } from '../../shared/scenario/scenario-files.ts';
import { ENGINES } from '#contract/names.ts';
import { chooseProject, describeChoice } from '../../compose/command-line/choose-project.ts';
import { EXIT, EXIT_OF_VERDICT, type ExitCode } from '../../shared/command-line/exit.ts';
import { hostPanel, printProgress, withSeparateHome } from '../../shared/command-line/hosted-panel.ts';
import type { RunAction, CommandPorts } from '../../shared/command-line/ports.ts';
import { givingVerdict } from '../../shared/command-line/verdict-command.ts';
import { checkOutputs } from '../../shared/command-line/user-files.ts';

type TestOptions = {
  engine?: (typeof ENGINES)[number];
  json?: true;
  junit?: string;
  report?: string;
  yes?: true;
  allowRemote?: true;
  inPlace?: true;
};

const HELP = `
Each scenario starts its system, applies load, runs its steps and shuts it down; a running Orrery is not affected.
At a terminal it asks before it starts a Compose project or sends requests to services that it does not open; in CI,
or with --yes, it only prints a notice.
A project that is already running is tested on a copy, unless --in-place is given.
Prints one line per expectation, then the coverage. A scenario without expectations is inconclusive.
docs/scenarios.md describes the files.
Exit codes: 0 pass, 1 fail, 2 bad usage, 3 inconclusive, 4 invalid (this machine was too busy to measure).`;

export function addTestCommand(program: Command, act: RunAction): void {
  program
    .command('test')
    .description('run scenarios and check their expectations')
    .argument('<path...>', 'scenario files, or folders of them')
    .addOption(
      new Option('--engine <name>', 'runtime for the nodes, unless the scenario specifies one').choices(ENGINES),
    )
    .option('--json', 'print the results as JSON')
    .option('--junit <file>', 'write the results as JUnit XML, for CI')
    .option('--report <file>', 'write the results as one HTML file, with timeline and charts')
    .option('--yes', 'do not prompt before a scenario starts a Compose project or reaches other services')
    .option('--in-place', 'test a running Compose project itself, with its data, instead of a copy')
    .option('--allow-remote', 'allow scenarios to send requests to other machines')
    .addHelpText('after', HELP)
    .action((paths: string[], options: TestOptions) => act(givingVerdict((ports) => test(ports, paths, options))));
}

type FileResult = ScenarioResult & { file: string };

async function test(
  ports: CommandPorts,
  paths: string[],
  { engine, json, junit, report, yes, allowRemote, inPlace }: TestOptions,
): Promise<ExitCode> {
  // Read all files first, so that a mistake in the last one is reported at once.
  const files = readScenarios(paths).map((item) => ({ ...item, scenario: onEngine(item.scenario, engine ?? null) }));
  checkOutputs(
    { '--junit': junit, '--report': report },
    files.map(({ file }) => file),
  );
  if (!(await confirmScenarios(ports, files, yes === true))) return EXIT.inconclusive;
  const results: FileResult[] = [];
  const code = await hostPanel(withSeparateHome(ports), async ({ client, signal }) => {
    const run = async (file: ScenarioFile): Promise<void> => {
      const result = await runOne(
        ports,
        file,
        { client, signal, allowRemote: allowRemote ? 'all' : [] },
        inPlace === true,
      );
      results.push(result);
      if (!json) ports.stdout(`${describeResult(result.file, result)}\n`);
    };
    // Show startup progress only for the first scenario, which may have to build the image.
    const [first, ...others] = files;
    if (first !== undefined) await printProgress(ports, client, signal, () => run(first));
    for (const file of others) await run(file);
    return EXIT_OF_VERDICT[overallVerdict(results)];
  });
  // Add the unfinished scenarios to the results. Otherwise CI would show only those that passed.
  const unfinished = files.slice(results.length);
  results.push(...unfinished.map(({ file, scenario }) => ({ file, ...unfinishedResult(scenario) })));
  if (junit !== undefined) writeFileSync(junit, junitXml(results));
  if (report !== undefined)
    writeFileSync(
      report,
      scenariosHtml(results, (atMs) => new Date(atMs).toISOString()),
    );
  if (json) ports.stdout(`${JSON.stringify(results.map(withoutSeconds))}\n`);
  // If a signal interrupted the scenarios, `code` still indicates success. In that case, take the exit code from the
  // scenarios' overall verdict.
  if (code !== EXIT.done || unfinished.length === 0) return code;
  ports.stderr(`stopped: ${unfinished.length} of ${files.length} scenarios did not finish\n`);
  return EXIT_OF_VERDICT[overallVerdict(results)];
}

/**
 * Prints what the scenarios would affect outside Orrery's own clusters and, in an interactive session, asks for
 * consent. Resolves to whether to run them.
 */
async function confirmScenarios(
  { stderr, confirm }: CommandPorts,
  files: readonly ScenarioFile[],
  skipPrompt: boolean,
): Promise<boolean> {
  const notices = files.flatMap(({ file, scenario }) => {
    const reach = scenarioTargetsOf(scenario);
    return needsConsent(reach) ? describeReach(reach).map((line) => `${file} ${line}\n`) : [];
  });
  if (notices.length === 0) return true;
  stderr(notices.join(''));
  return skipPrompt || confirm === null || confirm(files.length === 1 ? 'Run it?' : 'Run them?');
}

async function runOne(
  ports: CommandPorts,
  { file, scenario }: ScenarioFile,
  options: Pick<Parameters<typeof runScenario>[1], 'client' | 'signal' | 'allowRemote'>,
  isInPlace: boolean,
): Promise<FileResult> {
  const folder = path.dirname(path.resolve(file));
  // The scenario's result reports a project that cannot be chosen.
  const chosen = isProject(scenario.open)
    ? await chooseProject(options.client, toOpenProjectInput(scenario.open.project, folder)).catch(() => null)
    : null;
  const onCopy = Boolean(chosen?.found?.running) && !isInPlace;
  const subject = chosen === null ? '' : `, ${onCopy ? 'a copy of ' : ''}${describeChoice(chosen)}`;
  ports.stderr(`${file}: ${scenario.name}${subject}\n`);
  const onTimelineEntry = (entry: LiveScenarioEntry): void => ports.stderr(`${describeEntry(entry)}\n`);
  return { file, ...(await runScenario(scenario, { ...options, folder, onCopy, onTimelineEntry })) };
}

/** For `--json`, keeps only the summary of a result's load test. The per-second series is in the HTML report. */
const withoutSeconds = ({ load, ...fields }: FileResult) => ({ ...fields, load: load?.summary ?? null });

function describeEntry(entry: LiveScenarioEntry): string {
  const { runMs } = entry;
  const at = `  ${(runMs / 1_000).toFixed(1).padStart(5)} s  `;
  if (entry.kind === 'step') return `${at}${[describeAction(entry.action), entry.note].filter(Boolean).join(': ')}`;
  if (entry.kind === 'waiting') {
    const awaited = entry.until === 'recovery' ? 'recovery' : 'the faults to end';
    return `${at}waiting ${Math.ceil(entry.forMs / 1_000)} s for ${awaited}`;
  }
  const { guarantee, violation, atMs } = entry;
  const operations = describeOperations(violation, atMs - runMs).map((line) => `           ${line}`);
  return [`${at}${guarantee}: ${violation.sentence}`, ...operations].join('\n');
}

function describeResult(file: string, { verdict, judged, coverage, tookMs }: ScenarioResult): string {
  const lines = judged.map(
    (item) => `  ${item.verdict.padEnd(13)} ${describeExpected(item.expected)}: ${describeActual(item)}`,
  );
  lines.push(`  ${'coverage'.padEnd(13)} ${describeCoverage(coverage)}`);
  return [...lines, `${verdict.toUpperCase()}  ${file} (${Math.round(tookMs / 1_000)} s)`].join('\n');
}
