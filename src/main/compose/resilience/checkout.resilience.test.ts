/** The fault `twice` on a real database. */
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checksOf, weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { openWeakProject, RUN_LIMIT_MS } from './weak-project.testing.ts';

test(
  'finds a duplicate, and passes an atomic update beside it',
  { tags: ['slow', 'postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    vi.stubEnv('DEFECT', 'joins-twice');
    vi.stubEnv('NODE_MODULES', path.resolve(import.meta.dirname, '../../../../node_modules'));
    onTestFinished(() => void vi.unstubAllEnvs());
    const checkout = await openWeakProject('checkout');
    onTestFinished(() => checkout.close(), RUN_LIMIT_MS);
    const requests = [
      'POST api:8000/members --json {"name":"{value}"}',
      'POST api:8000/sales --json {"note":"{value}"}',
    ];
    const report = await checkout.report([], ['twice'], { requests });
    const side = { status: 201, calls: [{ name: 'SELECT members' }, { name: 'INSERT members' }] };
    expect(weaknessesOf(report)).toMatchObject([{ kind: 'race', race: { place: 'db: members', sides: [side, side] } }]);
    expect(checksOf(report)[0]?.cell.said).toMatchObject([
      { text: 'resilience.twice.both', values: { request: 'POST /sales', places: 'db: orders, db: stock.units' } },
    ]);
  },
);
