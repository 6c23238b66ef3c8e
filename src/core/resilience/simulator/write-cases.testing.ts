/** Callers that write in transactions, behind a redirect, or where a tap cannot see it. */
import { row, shop, worker, type Case } from './cases.testing.ts';

const RETRIES = { attempts: 2, retriesResets: true };
const REDIRECTS = { statuses: { 'POST /orders': 303 } };

export const WRITE_DEFECTS: Case[] = [
  row('ignores a failed COMMIT', 'cut', 'false-success', shop({ write: { transaction: 'unchecked' } })),
  row('repeats a transaction', 'cut', 'repeated-write', shop({ write: { transaction: 'checked', ...RETRIES } })),
];

export const WRITE_CONTROLS: Case[] = [
  row('checks its COMMIT', 'refused cut', '', shop({ write: { transaction: 'checked' } })),
  row('redirects after a write', 'refused cut', '', shop({ api: REDIRECTS })),
  row('writes in a job', 'cut', '', worker({ command: 'POST /usage', write: 'once' })),
];
