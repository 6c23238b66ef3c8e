import { expect, test } from 'vitest';
import { RUN_LIMIT_MS } from '../../resilience/weak-project.testing.ts';
import { checksIn, openMarket } from './market.testing.ts';

test(
  'a write whose provider is blocked is not tested, and the next one is',
  { tags: ['postgres'], timeout: RUN_LIMIT_MS },
  async () => {
    const report = await openMarket('provider-smoke.mjs').test('--faults', 'cut');
    expect(checksIn(report, 'fine')).toEqual(['POST /doctors cut']);
    expect(JSON.stringify(report.writes)).toContain('it calls registry.example:8025, which a copy cannot reach');
  },
);
