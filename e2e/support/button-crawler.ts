/**
 * Double-clicks every kind of button that a page has or reveals, and reports the calls that each one sends. A call that
 * would change something is rejected inside the browser, so that every button meets the same cluster.
 */
import type { Page } from '@playwright/test';

/** Listed among a button's calls if the second click reached the page. */
export const SECOND_CLICK = 'a second click';

type Target = { kind: string; x: number; y: number };
type Crawler = {
  /** The next button of a kind that has not been pressed; `escape` if only an open dialog is in the way. */
  next(): Target | 'escape' | null;
  /** Waits until the last click has had its responses, and returns the changing calls that it sent. */
  settle(): Promise<string[]>;
};
declare const crawler: Crawler;

/** Runs in the browser. Holds back changing calls, and tracks the others until their response arrives. */
function interceptCalls(secondClick: string): void {
  const CHANGING =
    /\.(add|allow-origin|annotate|calculate|choose|close|course-ports|delete|examine|get|heal|hold-down|import|inject|keep|kill|look-up|open|pause|put|redrive|remove|respawn|restore|set|spawn|start|stop|submit-batch|verify)$/;
  const pending = new Set<number>();
  const sent: string[] = [];
  const watched = new WeakSet<WebSocket>();
  const send = Reflect.get(WebSocket.prototype, 'send');
  WebSocket.prototype.send = function (this: WebSocket, text: string) {
    if (!watched.has(this))
      this.addEventListener('message', ({ data }) => pending.delete((JSON.parse(String(data)) as { id: number }).id));
    watched.add(this);
    const { t, id, method, input } = JSON.parse(text) as { t: string; id: number; method: string; input?: object };
    // `orders.set` and `lines.set` without an input only read.
    const isChanging = t === 'call' && CHANGING.test(method) && JSON.stringify(input) !== '{}';
    if (t === 'call') pending.add(id);
    if (t === 'abort') pending.delete(id);
    if (!isChanging) return send.call(this, text);
    sent.push(method);
    const data = JSON.stringify({ t: 'error', id, code: 'conflict', details: { reason: 'Held back' }, definite: true });
    queueMicrotask(() => this.dispatchEvent(new MessageEvent('message', { data })));
  };
  // Whatever the second click lands on, it must not reach a handler.
  document.addEventListener('click', ({ detail, target }) => {
    if (detail > 1 && target instanceof Element && !target.closest('[data-repeatable]')) sent.push(secondClick);
  });
  const frame = () => new Promise(requestAnimationFrame);
  const settle = async (): Promise<string[]> => {
    // An action may read several times before it writes. Polling pages are never quiet for long, hence the limit.
    for (let round = 0; round < 2 || (round < 6 && pending.size > 0); round += 1) {
      const awaited = [...pending];
      do await frame();
      while (awaited.some((id) => pending.has(id)));
    }
    return sent.splice(0);
  };
  Object.assign(globalThis, { crawler: { settle } });
}

/** Runs in the browser. Goes backwards, so that a detail pane or a tab is done before the control that closes it. */
function chooseButtons(): void {
  const CONTROLS = 'button:enabled, label:has(input[type=checkbox]:enabled), input[type=radio]:enabled + label';
  // The palette only repeats the actions of the pages.
  const pressed = new Set(['Cluster: Find']);
  const nameOf = (element: Element | null): string => element?.getAttribute('aria-label') ?? '';
  // All rows of a table or list are one kind, and so are buttons that differ only in a number.
  const kindOf = (button: HTMLElement): string => {
    const area = nameOf(button.closest('[role=dialog], main, aside, header[aria-label]'));
    const item = button.closest('tr, li');
    const list = item?.closest('[aria-label]:not(tr, li)') ?? null;
    const place = item && `${nameOf(list)} #${[...item.querySelectorAll(CONTROLS)].indexOf(button)}`;
    return `${area}: ${place ?? (nameOf(button) || button.innerText).replaceAll(/[\d.]+/g, 'N')}`;
  };
  const targetOf = (button: HTMLElement): Target | null => {
    button.scrollIntoView({ block: 'center', inline: 'center' });
    const { left, top, width, height } = button.getBoundingClientRect();
    const [x, y] = [left + width / 2, top + height / 2];
    return button.contains(document.elementFromPoint(x, y)) ? { kind: kindOf(button), x, y } : null;
  };
  let last = '';
  /** The button that opened the dialog, and how many kinds had been pressed by then. */
  let opener: { kind: string; count: number } | null = null;
  const next: Crawler['next'] = () => {
    const dialog = [...document.querySelectorAll('[role=dialog], [role=menu]')].findLast((one) =>
      one.checkVisibility(),
    );
    if (dialog) opener ??= { kind: last, count: pressed.size };
    // Most buttons close their dialog, so open it again for as long as that leads to new ones.
    if (!dialog && opener && pressed.size > opener.count) pressed.delete(opener.kind);
    if (!dialog) opener = null;
    const areas = dialog ? [dialog] : [...document.querySelectorAll('header[aria-label], main, aside')];
    for (const button of areas.flatMap((area) => [...area.querySelectorAll<HTMLElement>(CONTROLS)]).toReversed()) {
      const target = button.checkVisibility() && !pressed.has(kindOf(button)) ? targetOf(button) : null;
      if (target === null) continue;
      pressed.add((last = target.kind));
      return target;
    }
    return dialog ? 'escape' : null;
  };
  Object.assign(crawler, { next });
}

export async function installCrawler(page: Page): Promise<void> {
  await page.evaluate(interceptCalls, SECOND_CLICK);
  await page.evaluate(chooseButtons);
  page.on('filechooser', () => undefined);
}

/** Returns the changing calls of each button on the current page. */
export async function doubleClickAll(page: Page): Promise<{ button: string; calls: string[] }[]> {
  const { hash } = new URL(page.url());
  const effects = [];
  for (;;) {
    // A button may have led to another page.
    await page.evaluate((wanted) => (location.hash = wanted), hash);
    await page.evaluate(() => crawler.settle());
    const target = await page.evaluate(() => crawler.next());
    if (target === null) return effects;
    if (target === 'escape') await page.keyboard.press('Escape');
    else {
      await page.mouse.dblclick(target.x, target.y);
      effects.push({ button: target.kind, calls: await page.evaluate(() => crawler.settle()) });
    }
  }
}
