/** The README's "things to try", and the example of a guide. The commands are read from there and run as written. */
import { exec } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { STAGE_TIMEOUT_MS } from '../../scripts/test/timeouts.ts';
import { expect, test } from '../fixtures.ts';
import type { OrreryWindow } from '../pages/orrery-window.ts';
import { docker } from '../support/docker.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const README = readFileSync(path.join(ROOT, 'README.md'), 'utf8');
const SECTION = /^## .*things to try\r?\n([^]*?)^## /im.exec(README)?.[1] ?? '';
const STEPS = SECTION.split(/^\d+\. /m).slice(1);

/** The name of a control, which the step must mention in italics. */
function control(step: number, name: string): string {
  expect(STEPS[step - 1], `step ${step} of the README`).toContain(`*${name}*`);
  return name;
}

/** Runs the step's one command in a shell. Rejects unless it exits with 0. */
function runCommandOf(step: number, env: NodeJS.ProcessEnv): Promise<{ stdout: string; stderr: string }> {
  const commands = [...(STEPS[step - 1] ?? '').matchAll(/`((?:npm|npx|orrery) [^`]+)`/g)].map(([, line = '']) => line);
  expect(commands, `commands of step ${step}`).toHaveLength(1);
  return promisify(exec)(commands.join(), { cwd: ROOT, env: { ...process.env, ...env } });
}

async function kill({ page, topology }: OrreryWindow, node: string): Promise<void> {
  await topology.node(node).click({ button: 'right' });
  await page
    .getByRole('menuitem', { name: new RegExp(`^${control(1, 'Kill')}`) })
    .first()
    .click();
  await expect(topology.node(node)).toHaveAccessibleName(/dead/);
}

async function killDatanode(window: OrreryWindow): Promise<void> {
  const { record } = window;
  await record.put('greeting', 'hello');
  await expect(record.replicas).toHaveCount(3);
  const holder = await record.replicas.first().innerText();
  await kill(window, holder);
  await record.get('greeting', 'hello');
  await expect(async () => {
    await record.get('greeting', 'hello');
    const holders = await record.replicas.allInnerTexts();
    expect(holders.filter((node) => node !== holder)).toHaveLength(3);
  }).toPass();
}

async function delayConnection({ page }: OrreryWindow): Promise<void> {
  const edge = page.getByTestId('edge-api-store');
  await expect(edge).toHaveAttribute('data-flowing', 'true');
  // Avoid clicking at coordinates: the graph is laid out again whenever a new connection appears.
  await edge.evaluate((line) => {
    const { x: clientX, y: clientY } = line.getBoundingClientRect();
    line.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true, button: 2, clientX, clientY }));
  });
  await page.getByRole('menuitem', { name: control(2, 'Delay by 200 ms') }).click();
  await expect(edge).toHaveAttribute('data-fault', 'slow');
  await page.getByRole('button', { name: control(2, 'Heal all') }).click();
  await expect(page.getByTestId('fault-bar')).toBeHidden();
}

async function loadAndKill(window: OrreryWindow): Promise<void> {
  const { page } = window;
  await window.open('Load');
  await page.getByRole('form', { name: 'Setup' }).getByRole('button', { name: 'Start' }).click();
  await expect(page.getByRole('progressbar', { name: 'Test progress' })).toBeVisible();
  await window.open('Topology');
  await kill(window, 'worker-1');
  await window.open('Load');
  await expect(page.getByRole('button', { name: 'Run again', exact: true })).toBeVisible();
  await page.getByText('More charts and tables').click();
  await expect(
    page.getByRole('table', { name: 'Requests' }).getByRole('row', { name: /^Succeeded [1-9]/ }),
  ).toBeVisible();
}

test("the guide's weak spot is found, fixed and retested as printed @docker @resilience", async ({ own }) => {
  test.setTimeout(STAGE_TIMEOUT_MS);
  const guide = readFileSync(path.join(ROOT, 'docs/resilience-direct.md'), 'utf8');
  const example = /^## An example\r?\n([^]*?)^## /m.exec(guide)?.[1] ?? '';
  const sessions = [...example.matchAll(/^```console\r?\n\$ (.+)([^]*?)^```/gm)];
  const [, before = '', after = ''] = /^```diff\r?\n-(.+)\r?\n\+(.+)/m.exec(example) ?? [];
  expect(sessions).toHaveLength(2);
  // The fix is made in a copy. Compose names the project after its folder.
  const project = path.basename(own.home).toLowerCase();
  const folder = path.join(own.home, project);
  cpSync(path.join(ROOT, 'examples/tickets'), folder, { recursive: true });
  const run = async ([, command = '', output = '']: readonly string[] = [], exitCode = 0): Promise<void> => {
    const options = { cwd: ROOT, env: { ...process.env, ORRERY_HOME: own.home } };
    const { stdout, stderr, code } = await promisify(exec)(
      command.replace('examples/tickets', `"${folder}"`),
      options,
    ).then(
      (ended) => ({ ...ended, code: 0 }),
      (failed: unknown) => failed as { stdout: string; stderr: string; code: number },
    );
    expect(code, stderr).toBe(exitCode);
    // Times vary. The guide writes … for lines that it leaves out.
    const comparable = (text: string): string => text.replaceAll(/[\d.]+ m?s\b/g, 'T').replaceAll(/\s+/g, ' ');
    for (const passage of output.split('…')) expect(comparable(stdout)).toContain(comparable(passage).trim());
  };
  try {
    await run(sessions[0], 1);
    const file = path.join(folder, 'api.mjs');
    const source = readFileSync(file, 'utf8');
    expect(source).toContain(before);
    writeFileSync(file, source.replace(before, after));
    await run(sessions[1]);
  } finally {
    await docker('compose', '--project-name', project, 'down');
  }
});

test("the README's things to try work in order @docker", async ({ own, openWindow }) => {
  test.setTimeout(STAGE_TIMEOUT_MS);
  expect(STEPS).toHaveLength(3);
  // Use a unique project name, so that the test does not affect a shop that the developer is running.
  const project = path.basename(own.home).toLowerCase();
  const env = { ORRERY_HOME: own.home, COMPOSE_PROJECT_NAME: project };
  const { panel } = await own.start({ args: ['--workers', '2', '--datanodes', '4'], env });
  try {
    const window = await openWindow(panel);
    const { page } = window;
    await test.step('1. kill a datanode', () => killDatanode(window));

    const keptAs = await test.step('2. open the shop and delay a connection', async () => {
      const { stderr } = await runCommandOf(2, env);
      expect(stderr).toContain('data is kept as');
      await delayConnection(window);
      const name = /orrery up --name ([\w-]+)/.exec(stderr)?.[1] ?? '';
      const kept = JSON.parse(await panel.run('kept', '--json')) as { name: string; bytes: number | null }[];
      expect(kept.find((cluster) => cluster.name === name)?.bytes).toBeGreaterThan(0);
      return name;
    });

    await test.step('3. return to the cluster, read the record of step 1, and load it', async () => {
      await page.getByRole('button', { name: control(3, 'Close project') }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
      await page.getByRole('button', { name: `Start ${keptAs} again, with its data` }).click();
      await window.expectRunning(8);
      await window.record.get('greeting', 'hello');
      await loadAndKill(window);
      await window.stop(null);
    });
  } finally {
    await panel.terminate();
    await docker('compose', '--project-name', project, 'down');
  }
});
