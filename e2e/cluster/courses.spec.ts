/** Connecting a user's own program, and how the cluster shows it. */
import { expect, test } from '../fixtures.ts';
import { CoursesPage } from '../pages/courses-page.ts';
import { expectAccessible } from '../support/accessible.ts';

async function post(url: string, body: unknown): Promise<Response> {
  const headers = { 'Content-Type': 'application/json' };
  return fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
}

test('a program joins a preset, and each of its protocol steps is marked as passed or failed', async ({
  own,
  openWindow,
}) => {
  const cluster = await own.start({ args: ['--workers', '1', '--datanodes', '1'] });
  const window = await openWindow(cluster.panel);
  const { page } = window;
  await window.expectRunning(4);
  await window.stop(null);
  await window.open('Courses');
  const courses = new CoursesPage(page);

  await test.step('the Fruit salad preset publishes its fixed ports', async () => {
    await page.getByRole('button', { name: 'Start Fruit salad' }).click();
    await window.expectRunning(4);
    await expect(courses.card('Fruit salad').getByTestId('addresses-salad')).toHaveAttribute('data-open', 'true');
    await expect(courses.card('Fruit salad')).toContainText('curl http://127.0.0.1:8001/create_task/');
    await expect(courses.card('Calculator').getByTestId('addresses-calculator')).toHaveAttribute('data-open', 'false');
  });

  await test.step('built-in workers prepare fruit by default; turn that off', async () => {
    const native = courses.card('Fruit salad').getByRole('switch');
    await expect(native).toBeChecked();
    await native.click();
    await expect(native).not.toBeChecked();
  });

  await test.step('the example uses the current address', async () => {
    await courses.tab('Connect your program');
    await courses.choose('Pull worker', 'JavaScript');
    await expect(courses.address).toContainText('http://127.0.0.1:8000');
    await expect(courses.example).toContainText("const MASTER = 'http://127.0.0.1:8000'");
  });

  await test.step('a pulling worker polls, gets a task, and reports the wrong fruit, then the right one', async () => {
    expect((await post('http://127.0.0.1:8000/send_task', { nom_worker: 'ana' })).status).toBe(202);
    await courses.expectChecks('ana', { ask: 'done', 'task-sent': 'waiting', result: 'waiting' });
    expect((await post('http://127.0.0.1:8001/create_task/', [{ fruit: 'mango' }])).status).toBe(200);
    const given = await post('http://127.0.0.1:8000/send_task', { nom_worker: 'ana' });
    const task = (await given.json()) as { id: number; fruit: string; execution_time: number };
    const report = (fruit: string) =>
      post('http://127.0.0.1:8000/result', { task: { ...task, fruit, nom_worker: 'ana' }, result: 'prepared' });
    await report('kiwi');
    await courses.expectChecks('ana', { 'task-sent': 'done', result: 'failed' });
    await expect(courses.program('ana').first()).toContainText('is another fruit');
    await expect(courses.program('ana').first()).toContainText('Return the task unchanged');
    expect((await report('mango')).status).toBe(200);
    await courses.expectChecks('ana', { result: 'done' });
  });

  await test.step('a malformed body or a misspelt path fails its check and shows what was received', async () => {
    expect((await post('http://127.0.0.1:8000/send_task', { worker: 'eva' })).status).toBe(422);
    await courses.expectChecks(' node', { ask: 'failed' });
    await expect(courses.program(' node').first()).toContainText('nom_worker');
    expect((await post('http://127.0.0.1:8001/create-task', [{ fruit: 'fig' }])).status).toBe(404);
    await courses.expectChecks('Orders', { order: 'failed' });
    await expect(courses.program('Orders')).toContainText('POST /create-task instead of POST /create_task/');
    await expect(courses.program('Orders')).toContainText('Use exactly this method and path');
  });

  await expectAccessible(page, 'programs and their checks');

  await test.step('the guide opens in the language of the window', async () => {
    await courses.tab('Systems');
    const opened = page.context().waitForEvent('page');
    await courses.card('Fruit salad').getByRole('link', { name: 'Guide' }).click();
    const guide = await opened;
    await expect(guide.getByRole('main')).toContainText('Stop a worker that holds a piece');
    await guide.close();
  });

  await test.step('unpublish the preset’s ports', async () => {
    await page.getByRole('button', { name: 'Unpublish ports of Fruit salad' }).click();
    await expect(courses.card('Fruit salad').getByTestId('addresses-salad')).toHaveAttribute('data-open', 'false');
  });
});
