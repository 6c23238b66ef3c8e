/** The window loads despite requests that the browser aborted, and handles unexpected responses. */
import { KEY_PATH, SOCKET_PATH } from '#contract/names.ts';
import { expect, navigate, test } from '../fixtures.ts';

test.afterEach(({ tab }) => tab?.renew());

test('aborted requests for the page, its script and the session key are retried', async ({ window, shared }) => {
  const { page } = window;
  const asked: string[] = [];
  const isFirst = (url: string): boolean => {
    const { pathname } = new URL(url);
    asked.push(pathname);
    return asked.indexOf(pathname) === asked.length - 1;
  };
  await page.route(/(?:\/\?token=.*|\/assets\/index-.*\.js)$/, (route) =>
    isFirst(route.request().url()) ? route.abort('internetdisconnected') : route.continue(),
  );
  // The panel has responded, so it already knows this browser on the retry.
  await page.route(`**${KEY_PATH}`, async (route) => {
    const response = await route.fetch();
    await (isFirst(route.request().url()) ? route.abort('internetdisconnected') : route.fulfill({ response }));
  });
  await navigate(page, async () => page.goto(await shared.panel.link()));
  await window.expectRunning();
  expect(new Set(asked).size).toBe(3);
  expect(asked.filter((pathname) => pathname === KEY_PATH)).toHaveLength(2);
  expect(asked.length).toBeGreaterThan(5);
});

test('the page loads although its first visits and its own reload are aborted', async ({ window }) => {
  const { page } = window;
  const start = new URL('/', page.url()).href;
  const seen = { document: 0, script: 0, stylesheet: 0 };
  const aborted = { document: [1, 2, 4], script: [1], stylesheet: [1] };
  await page.route(/\/(?:assets\/index-.*)?$/, (route) => {
    const type = route.request().resourceType() as keyof typeof seen;
    return aborted[type].includes((seen[type] += 1)) ? route.abort('internetdisconnected') : route.continue();
  });
  await navigate(page, () => page.goto(start));
  await window.expectRunning();
  expect(seen.document).toBeGreaterThanOrEqual(5);
});

test('a render error affects only its page, and a restarted panel explains how to sign in again', async ({
  window,
  shared,
  tab,
}) => {
  const { page } = window;
  let isOdd = true;
  const drops: (() => Promise<void>)[] = [];
  await page.routeWebSocket(`**${SOCKET_PATH}`, (socket) => {
    const panel = socket.connectToServer();
    drops.push(() => socket.close());
    socket.onMessage((message) => {
      const { t, id, method } = JSON.parse(String(message));
      const isAsked = isOdd && t === 'call' && method === 'tasks.search';
      if (isAsked) socket.send(JSON.stringify({ t: 'result', id, output: [null] }));
      else panel.send(message);
    });
  });
  await navigate(page, async () => page.goto(await shared.panel.link()));
  await window.open('Tasks');
  await expect(window.notice('This view failed to render')).toBeVisible();
  isOdd = false;
  await window.open('Topology');
  await window.expectRunning();
  await window.open('Tasks');
  await expect(window.notice('This view failed to render')).toBeHidden();
  expect(tab?.complaints.splice(0)).toEqual([expect.stringContaining('TypeError')]);

  await test.step('a restarted panel does not recognise earlier browser sessions', async () => {
    await page.context().clearCookies();
    await drops.at(-1)?.();
    await expect(window.notice('Orrery was restarted.')).toContainText('orrery link');
    await navigate(page, async () => page.goto(await shared.panel.link()));
    await window.expectRunning();
    // The browser itself logs the 401 response to the window's request.
    expect(tab?.complaints.splice(0).filter((complaint) => !complaint.includes('401'))).toEqual([]);
  });
});
