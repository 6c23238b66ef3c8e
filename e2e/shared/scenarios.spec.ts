/** Scenarios as lessons: predicting a failure's effect, running it, and reading the explanation. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readRecording } from '#contract/recording.ts';
import { expect, navigate, test } from '../fixtures.ts';
import { download } from '../support/download.ts';

const LESSON = `name: A worker goes
open: { workers: 1, datanodes: 1 }
steps:
  - { at: 0s, fault: { kind: pause, nodes: worker-1, for: 4s } }
  - wait: worker-1 is suspect
lesson:
  answer: 2
  en: { name: My own lesson, predict: Is it noticed?, choices: ['No', 'Yes'], explain: Its heartbeats are missing. }
`;

test('the running system is saved as a scenario; a scenario is predicted, run and explained', async ({
  own,
  openWindow,
}) => {
  const { panel } = await own.start({ args: ['--workers', '2', '--datanodes', '1'] });
  const window = await openWindow(panel);
  const { page } = window;
  await window.open('Scenarios');
  await page.getByRole('button', { name: 'Save as scenario' }).click();
  const text = page.getByRole('textbox', { name: 'Text' });
  await expect(text).toHaveValue(/open:\n {2}workers: 2\n {2}datanodes: 1\n/);
  const { content } = await download(page.getByRole('button', { name: 'Save as a file' }));
  expect(String(content)).toBe(await text.inputValue());

  await page.getByRole('button', { name: 'A partition with eventual consistency' }).click();
  await page.getByRole('radio', { name: 'Occasional stale reads' }).click();
  await page.getByRole('button', { name: 'Run', exact: true }).click();
  // A running cluster is not stopped without confirmation.
  const question = page.getByRole('dialog', { name: /^Run “A partition with eventual/ });
  await expect(question).toContainText('The running cluster (5 nodes) will be stopped.');
  await expect(question).not.toContainText('test is stopped');
  await question.getByRole('button', { name: 'Delete its data and run' }).click();
  await expect(page.getByText('You were right: Occasional stale reads')).toBeVisible();
  await expect(page.getByRole('row', { name: /violated: Every read sees the latest write/ })).toContainText(
    'As expected',
  );
  await expect(page.getByRole('figure', { name: 'Every read sees the latest write' })).toContainText('violation');
  await expect(page.getByText(/1 of 1 checks decided/)).toBeVisible();
  await expect(page.getByText('These operations are not consistent')).toBeVisible();
  await navigate(page, () => page.reload());
  await page.getByRole('button', { name: 'A partition with eventual consistency' }).click();
  await expect(page.getByText('You were right: Occasional stale reads')).toBeVisible();
});

test('a teacher opens a lesson, corrects it, opens it again, and shows it to a class', async ({
  own,
  openWindow,
}, info) => {
  const { panel } = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(panel);
  const { page } = window;
  await window.open('Scenarios');
  mkdirSync(info.outputDir, { recursive: true });
  const file = path.join(info.outputDir, 'mine (1).yaml');
  const open = async (text: string) => {
    writeFileSync(file, text);
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      page.getByRole('button', { name: 'Open a file…' }).click(),
    ]);
    await chooser.setFiles(file);
  };
  await open(LESSON.replace('steps:', 'stepps:'));
  await expect(page.getByText('mine (1).yaml:3:1: stepps: is not known here')).toBeVisible();
  await open(LESSON);
  await page.getByRole('button', { name: 'Present', exact: true }).click();
  const slide = page.getByRole('dialog', { name: 'Present' });
  await slide.getByRole('button', { name: /^No/ }).click();
  await slide.getByRole('button', { name: /^Yes/ }).click();
  await slide.getByRole('button', { name: /^Yes/ }).click();
  await expect(slide.getByRole('button', { name: /^Yes/ })).toContainText('2 votes');
  await slide.getByRole('button', { name: 'Run', exact: true }).click();
  await page.getByRole('button', { name: 'Delete its data and run' }).click();
  await expect(slide.getByText('The answer is hidden until you show it.')).toBeVisible();
  await expect(slide.getByText('Its heartbeats are missing.')).toBeHidden();
  await slide.getByRole('button', { name: 'Show the answer' }).click();
  await expect(slide.getByText('Its heartbeats are missing.')).toBeVisible();

  // The result belongs to the text that was run.
  await slide.getByRole('button', { name: 'End the presentation' }).click();
  const timeline = page.getByRole('list').filter({ hasText: /\d s .*worker-1/ });
  await expect(timeline).toBeVisible();
  await open(LESSON.replace('for: 4s', 'for: 5s'));
  await expect(timeline).toBeHidden();
  await expect(page.getByText('Its heartbeats are missing.')).toBeHidden();
  await page.getByRole('button', { name: 'Duplicate and edit' }).click();
  await expect(page.getByRole('textbox', { name: 'Text' })).toBeEditable();
});

test('a lesson recorded in the window contains the user’s request', async ({ window }) => {
  const { page, calculator } = window;
  await window.open('Scenarios');
  await page.getByRole('button', { name: 'Record this run' }).click();
  const bar = page.getByRole('region', { name: 'Recording' });
  await bar.getByRole('textbox', { name: 'Name' }).fill('Six times seven');
  await window.open('Topology');
  await calculator.calculate('6 * 7', '42');
  const file = await download(bar.getByRole('button', { name: 'Stop and save' }));
  expect(file.name).toBe('Six-times-seven.orrery');
  const { name, items } = readRecording(gunzipSync(file.content).toString('utf8'));
  expect(name).toBe('Six times seven');
  expect(JSON.stringify(items)).toContain('6 * 7');
  await expect(bar).toBeHidden();
});
