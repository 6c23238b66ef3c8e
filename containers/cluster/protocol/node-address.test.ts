import { expect, test } from 'vitest';
import { workerInfo } from './compute-messages.ts';
import { datanodeInfo } from './store-messages.ts';

/** Dialling any of these throws, which would crash the dialling node. */
const UNUSABLE = ['', 'worker-1', 'worker-1:', ':7401', 'worker-1:70000', 'worker-1:http', 'worker-1:-1'];

test.each(UNUSABLE)('a hello with the address %j is rejected', (address) => {
  const worker = { capacity: 1, kinds: [], probe: address };
  const datanode = { store: 's', framesAddress: '10.0.0.1:7400', probeAddress: '10.0.0.1:7401', epoch: 0 };
  expect(workerInfo.safeParse(worker).success).toBe(false);
  expect(datanodeInfo.safeParse({ ...datanode, framesAddress: address }).success).toBe(false);
  expect(datanodeInfo.safeParse({ ...datanode, probeAddress: address }).success).toBe(false);
});

test.each(['worker-1:7401', '10.0.0.1:1', '::1:65535'])('%s is a valid address', (address) => {
  expect(workerInfo.safeParse({ capacity: 1, kinds: [], probe: address }).success).toBe(true);
});
