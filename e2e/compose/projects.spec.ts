/** Opening a Compose project, injecting faults, and restoring it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '../fixtures.ts';
import { docker } from '../support/docker.ts';

/** A minimal project: each service costs a container and a tap. */
const COMPOSE = `
x-service: &service { image: '\${ORRERY_IMAGE}', init: true, env_file: .env }
services:
  store:
    <<: *service
    entrypoint: [/usr/local/bin/node, -e, 'require("http").createServer((_, answer) => answer.end()).listen(8000)']
  web:
    <<: *service
    ports: ['127.0.0.1::8000']
    volumes: ['./web:/web']
    entrypoint: [/usr/local/bin/node, -e, '
      const ask = () => fetch("http://store:8000/products").then((answer) => answer.text(), () => "closed");
      setInterval(ask, 100);
      require("http").createServer(async ({ url }, answer) => url === "/"
        ? answer.setHeader("content-type", "text/html").end("<a href=/shop>Shop</a>")
        : url === "/shop" ? answer.end(await ask()) : answer.writeHead(404).end()).listen(8000)']
`;

test('a Compose project is opened, broken, healed and closed with nothing left behind @docker @gate', async ({
  own,
  openWindow,
}) => {
  // Compose names a project after its folder, so the folder name must be unique.
  const name = path.basename(own.home).toLowerCase();
  const folder = path.join(own.home, name);
  mkdirSync(path.join(folder, 'web'), { recursive: true });
  writeFileSync(path.join(folder, 'compose.yaml'), COMPOSE);
  writeFileSync(path.join(folder, '.env.example'), 'GREETING=hello\n');
  const ofProject = ['--filter', `label=com.docker.compose.project=${name}`];
  const panel = await own.serve({ args: ['--workers', '0', '--datanodes', '0'] });
  await panel.ready;
  const window = await openWindow(panel);
  const { page, topology, inspector, palette } = window;

  await test.step('open the project by its folder', async () => {
    await page.keyboard.press('Control+k');
    await palette.fill('Open a Compose project');
    await page.keyboard.press('Enter');
    const dialog = page.getByRole('dialog', { name: 'Open a Compose project' });
    // A mistyped path stays in the dialog, with its error.
    await dialog.getByLabel('Folder or Compose file').fill(`${folder}-typo`);
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await expect(dialog.getByRole('alert')).toContainText(`There is no Compose project at ${folder}-typo`);
    await dialog.getByLabel('Folder or Compose file').fill(folder);
    await dialog.getByRole('button', { name: 'Open', exact: true }).click();
    await page.getByRole('button', { name: 'Copy .env.example and open' }).click();
    for (const service of ['web', 'store']) await expect(topology.node(service)).toHaveAccessibleName(/ready/);
  });

  await test.step('Update restarts the service whose mounted file changed, and reports it', async () => {
    const update = page.getByRole('button', { name: 'Update' });
    writeFileSync(path.join(folder, 'web', 'app.js'), '');
    await update.click();
    await expect(page.getByText('Restarted web: web/app.js changed.')).toBeVisible();
    await update.click();
    await expect(page.getByText('Nothing changed.')).toBeVisible();
  });

  await test.step('kill and restart a service', async () => {
    await topology.select('store');
    await inspector.act('Kill');
    await expect(topology.node('store')).toHaveAccessibleName(/dead/);
    await topology.respawnButton('store').click();
    await expect(topology.node('store')).toHaveAccessibleName(/ready/);
  });

  await test.step('trace one request through the services', async () => {
    await window.open('Latency');
    await page.getByRole('button', { name: 'Trace a request' }).click();
    const dialog = page.getByRole('dialog', { name: 'Trace a request' });
    await dialog.getByLabel('Service, port and path').fill('web:8000/shop');
    await dialog.getByRole('button', { name: 'Send', exact: true }).click();
    const way = page.getByRole('complementary').getByRole('list');
    await expect(way.getByRole('listitem')).toContainText(['GET /shop', 'GET /products']);
    const slowest = page.getByRole('table', { name: 'Slowest requests' });
    await slowest.getByRole('button', { name: 'GET /products' }).first().click();
    await expect(way.getByRole('listitem')).toContainText(['GET /products']);
    await window.open('Topology');
  });

  await test.step('delay one connection and heal it', async () => {
    // The default 30 s could expire before "Heal all" on a slow machine.
    await topology.select('store');
    await inspector.chooseFaultDuration('60 min');
    await topology.node('store').click({ button: 'right' });
    await page.getByRole('menuitem', { name: 'Delay by 200 ms' }).click();
    await expect(page.getByTestId('fault-bar')).toBeVisible();
    await page.getByRole('button', { name: 'Heal all' }).click();
    await expect(page.getByTestId('fault-bar')).toBeHidden();
  });

  await test.step('start and stop a resilience run', async () => {
    await page.getByRole('link', { name: 'Resilience' }).click();
    await page.getByText('The project itself', { exact: true }).click();
    await page.getByText('Paste a request instead').click();
    const requests = page.getByRole('textbox', { name: 'Requests to repeat' });
    const stop = page.getByRole('main').getByRole('button', { name: 'Stop the test' });
    const startedAt = () => docker('inspect', '--format', '{{.State.StartedAt}}', `${name}-web-1`);
    const before = await startedAt();
    writeFileSync(path.join(folder, 'web', 'app.js'), 'edited');
    await page.getByRole('button', { name: 'Run the test' }).click();
    await expect(page.getByText('Observing the project’s traffic')).toBeVisible();
    expect(await startedAt(), 'a run in place applies no edits').toBe(before);
    await expect(page.getByRole('button', { name: 'Interrupt' })).toBeHidden();
    await stop.click();
    const link = page.getByRole('checkbox', { name: 'Shop GET web:8000/shop' });
    await link.check();
    await expect(requests).toHaveValue('GET web:8000/shop');
    await link.uncheck();
    await expect(requests).toBeEmpty();
    await requests.fill('GTE web:8000/shop');
    await requests.blur();
    await expect(page.getByText('GTE is not an HTTP method')).toBeVisible();
    await requests.fill("curl 'web:8000/shop' \\\n  -b 'session=1'");
    await page.getByRole('button', { name: 'Run the test' }).click();
    const preflight = page.getByRole('table', { name: 'Responses without a fault' });
    await expect(preflight.getByRole('cell')).toHaveText(['GET web:8000/shop', '200', 'web, store']);
    await expect(page.getByRole('rowheader', { name: 'web → store' })).toBeVisible();
    await stop.click();
    await expect(page.getByRole('button', { name: /^(Run the|New) test$/ })).toBeVisible();
  });

  await test.step('close the project and take it down', async () => {
    await page.getByRole('button', { name: 'Close project' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Take it down' }).click();
    await expect(page.getByText(`${name} was taken down`)).toBeVisible();
    expect(await docker('ps', '--all', '--quiet', ...ofProject)).toBe('');
    expect(await docker('network', 'ls', '--quiet', ...ofProject)).toBe('');
  });
  expect(await panel.terminate()).toBe(0);
  rmSync(folder, { recursive: true, force: true });
});
