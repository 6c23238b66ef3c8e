import { expect, test } from 'vitest';
import { withoutCredentials } from './target-address.ts';

test.each([
  ['redis://default:s3cret@cache:6379', 'redis://cache:6379'],
  ['redis://:ab/cd@cache:6379', 'redis://cache:6379'],
  ['default:s3cret@cache:6379', 'cache:6379'],
  ['no address for :ab/cd@cache:6379 found', 'no address for cache:6379 found'],
  ['postgres://db:5432/shop', 'postgres://db:5432/shop'],
])('%s is shown as %s', (address, shown) => expect(withoutCredentials(address)).toBe(shown));
