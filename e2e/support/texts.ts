/** Checks that the window shows no untranslated message keys. */
import { expect, type Page } from '@playwright/test';

/** Matches a message key, which the window shows if the catalogue has no text for it. */
const RAW_KEY =
  /\b(?:action|actor|age|app|attempts|balancing|bar|break|bulk|calculator|cause|check|cluster|connect|connection|copies|copy|countdown|course|courses|detector|diagnosis|doctor|edge|elastic|engine|error|event|expect|export|failure|fault|faults|field|finding|freeze|fruit|gaps|external|happening|heartbeats|hint|host|import|inspector|keys|latency|load|logs|measure|mend|node|order|orders|outcome|page|palette|phase|phi|playback|program|progress|rail|record|records|recover|recovery|redrive|remedy|repair|request|role|roles|scaling|scenario|series|settings|shards|span|spawn|start|state|stop|store|story|task|tasks|timeline|topology|tour|trace|updates|verdict|verdicts|waiting|weather|why)\.[a-z][a-z0-9.-]*/;

/** All text on the page, visible or for screen readers. */
async function allPageText(page: Page): Promise<string> {
  return page.evaluate(() => {
    const labels = [...document.querySelectorAll('[aria-label], [title], [placeholder]')].flatMap((element) =>
      ['aria-label', 'title', 'placeholder'].map((name) => element.getAttribute(name) ?? ''),
    );
    return [document.body.innerText, ...labels].join('\n');
  });
}

/** Fails if the page shows a raw message key. One language is enough, because all catalogues have the same keys. */
export async function expectAllTexts(page: Page): Promise<void> {
  expect(await allPageText(page)).not.toMatch(RAW_KEY);
}
