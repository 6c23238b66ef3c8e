import { expect, test } from 'vitest';
import { publishedAddress } from './published-address.ts';

test.each([
  [['0.0.0.0', '::'], {}],
  [[''], {}],
  [['::1', '127.0.0.1'], {}],
  [['::'], { address: '::1' }],
  [['127.0.0.2'], { address: '127.0.0.2' }],
])('a port bound to %j has %j', (hostIps, expected) => expect(publishedAddress(hostIps)).toEqual(expected));
