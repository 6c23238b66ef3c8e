/** Packs a histogram as base-128 varints: for each bucket, the delta from the previous bucket and the count. */
import type { Buckets } from '#algorithms/histogram.ts';

/** Encodes a histogram. `buckets` must be sorted and unique, with integer counts. */
export function packCounts(buckets: Buckets): Uint8Array {
  const bytes: number[] = [];
  let previousBucket = 0;
  for (const [bucket, count] of buckets) {
    putVarint(bytes, bucket - previousBucket);
    putVarint(bytes, count);
    previousBucket = bucket;
  }
  return Uint8Array.from(bytes);
}

/** Decodes the output of `packCounts`. Throws a RangeError if the bytes are truncated. */
export function unpackCounts(bytes: Uint8Array): [bucket: number, count: number][] {
  const counts: [number, number][] = [];
  let at = 0;
  let bucket = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[at++];
      if (byte === undefined) throw new RangeError('packed counts end in the middle of a number');
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  while (at < bytes.length) {
    bucket += readVarint();
    counts.push([bucket, readVarint()]);
  }
  return counts;
}

/** Appends a varint. Uses division instead of bit shifts, because values may exceed 32 bits. */
function putVarint(bytes: number[], value: number): void {
  let remaining = value;
  while (remaining >= 128) {
    bytes.push((remaining % 128) | 128);
    remaining = Math.floor(remaining / 128);
  }
  bytes.push(remaining);
}
