import { expect, test } from 'vitest';
import { sandboxFaults } from './sandbox-faults.ts';

test('a default run tries every fault, and cuts under traffic too', () => {
  expect(sandboxFaults()).toEqual({
    ofWrites: ['cut', 'twice', 'kill', 'pair', 'refused', 'hung', 'stop', 'restarted'],
    underTraffic: ['slow', 'hung', 'refused', 'restarted', 'cut', 'frozen', 'stop', 'start'],
  });
});

test('without an outage there is no traffic', () => {
  expect(sandboxFaults(['cut', 'twice'])).toEqual({ ofWrites: ['cut', 'twice'], underTraffic: [] });
});

test("the Check command of a connection's finding repeats the check that found it", () => {
  expect(sandboxFaults(['cut'], ['api -> db'])).toEqual({ ofWrites: [], underTraffic: ['cut'] });
});
