/** Building blocks of a self-contained HTML report: no scripts or external resources, light and dark theme. */

const STYLE = `:root{color-scheme:light dark;--line:#8884;--dim:#888}body{font:14px/1.5 system-ui,sans-serif;max-width:960px;margin:24px auto;padding:0 16px}
h1{font-size:22px;margin:0}h2{font-size:16px;margin:24px 0 8px}table{border-collapse:collapse;width:100%}
th,td{padding:4px 12px 4px 0;border-bottom:1px solid var(--line);text-align:left;font-variant-numeric:tabular-nums}th{color:var(--dim);font-weight:500}
.num{text-align:right}.verdict{font-size:22px;font-weight:600}.pass{color:#12877a}.fail,.all-failed{color:#d03a3a}.inconclusive,.invalid{color:#a86c00}.none{color:var(--dim)}
svg{width:100%;height:auto}.sequence{box-sizing:border-box;margin:8px 0;border:1px solid var(--line);border-radius:8px;break-inside:avoid}figure{max-width:640px;margin:12px 0;break-inside:avoid}`;

export const htmlPage = (title: string, body: readonly string[]): string =>
  `<!doctype html><html><head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${escapeText(title)}</title><style>${STYLE}</style></head><body>${body.join('\n')}</body></html>\n`;

export const section = (title: string, html: string): string =>
  `<section><h2>${escapeText(title)}</h2>${html}</section>`;

export const paragraph = (text: string): string => `<p>${escapeText(text)}</p>`;

/** Renders a table. With `numbers`, all columns except the first are right-aligned. */
export function table(head: readonly string[], rows: readonly (readonly string[])[], numbers = true): string {
  const cell = (tag: 'th' | 'td') => (text: string, index: number) =>
    `<${tag}${numbers && index > 0 ? ' class="num"' : ''}>${escapeText(text)}</${tag}>`;
  const headRow = head.length === 0 ? '' : `<thead><tr>${head.map(cell('th')).join('')}</tr></thead>`;
  const bodyRows = rows.map((row) => `<tr>${row.map(cell('td')).join('')}</tr>`).join('');
  return `<table>${headRow}<tbody>${bodyRows}</tbody></table>`;
}

export const escapeText = (text: string): string => text.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);
