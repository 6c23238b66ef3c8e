/** Small reports of one connection, for the tests of what displays or exports them. */
import type { OperationResult } from '../facts/operations.ts';
import { message } from '../message.ts';
import type { FaultName } from '../recording/events.ts';
import type { Cell, Weakness } from '../claims/cell.ts';
import type { EvidenceStep } from '../facts/evidence-step.ts';
import { REPORT_VERSION, type ResilienceReport } from './report.ts';

export const EDGE = { from: 'api', to: 'store', port: 9_000 };

export const operation = (change: Partial<OperationResult> = {}): OperationResult => ({
  name: 'GET /products',
  from: '(outside)',
  to: 'api',
  calls: 1,
  state: 'fails',
  beforeMs: 5,
  duringMs: 5,
  failed: 1,
  ...change,
});

export function missingTimeout(request = 'GET /products'): Weakness {
  const waiting = { type: 'call', endMs: null, outcome: 'waiting' } as const;
  const steps: EvidenceStep[] = [
    { ...waiting, from: '(outside)', to: 'api', name: request, atMs: 100 },
    { ...waiting, from: 'api', to: 'store', name: 'GET /stock', atMs: 102 },
  ];
  const said = message('resilience.weak.no-timeout', { ...EDGE, time: '33 s' });
  return { kind: 'no-timeout', said, evidence: { steps, faultMs: 33_200, watchedMs: 36_000 } };
}

export const cellOf = (fault: FaultName, change: Partial<Cell> = {}): Cell => ({
  fault,
  state: change.weaknesses?.length ? 'weak' : 'broken',
  said: [],
  weaknesses: [],
  operations: [operation()],
  patience: null,
  recoveredMs: null,
  ...change,
});

export const reportOf = (...cells: Cell[]): ResilienceReport => ({
  version: REPORT_VERSION,
  project: 'shop',
  startedAtMs: 0,
  tookMs: 60_000,
  faults: cells.map(({ fault }) => fault),
  rows: [{ ...EDGE, protocol: 'http', origins: [], cells }],
  services: [],
  end: 'complete',
  notes: [],
});
