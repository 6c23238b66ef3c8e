/** Callers that write in transactions, behind a redirect, or where a tap cannot see it. */
import { row, shop, worker, type Case, type Pace } from './cases.testing.ts';
import type { ProjectModel, Step } from './model.testing.ts';

const RETRIES = { attempts: 2, retriesResets: true };
const REDIRECTS = { statuses: { 'POST /orders': 303 } };

export const WRITE_DEFECTS: Case[] = [
  row('ignores a failed COMMIT', 'cut', 'false-success', shop({ write: { transaction: 'unchecked' } })),
  row('repeats a transaction', 'cut', 'repeated-write', shop({ write: { transaction: 'checked', ...RETRIES } })),
  row(
    'swallows a failed write, and redirects',
    'refused',
    'false-success',
    shop({ write: { onError: 'ignore' }, api: REDIRECTS }),
  ),
];

export const WRITE_CONTROLS: Case[] = [
  row('checks its COMMIT', 'refused cut', '', shop({ write: { transaction: 'checked' } })),
  row('redirects after a write', 'refused cut', '', shop({ api: REDIRECTS })),
  row('writes in a job', 'cut', '', worker({ command: 'POST /usage', write: 'once' })),
];

/** The shop with only its order form, whose write a tap cannot recognise. */
function hidden(write: Partial<Step>, protocol: 'tls' | 'http2' | 'postgres'): (pace: Pace) => ProjectModel {
  return (pace) => {
    const { services, requests } = shop({ write })(pace);
    return {
      services: { ...services, db: { protocol } },
      requests: requests.filter(({ command }) => command.startsWith('POST')),
    };
  };
}

/** Each way to hide a write, for a caller whose write behaves like this. */
export const hiddenWrites = (write: Partial<Step>): [string, Case['model']][] => [
  ['under TLS', hidden(write, 'tls')],
  ['in gRPC', hidden({ ...write, command: 'POST /shop.Orders/Create' }, 'http2')],
  ['in a statement that was prepared before the capture', hidden({ ...write, isPrepared: true }, 'postgres')],
];
