/** Finds error codes in Kafka responses; their offsets depend on the API key and version. Pure. */
import { u16, u32 } from './frames.ts';

/**
 * Error codes that occur in normal operation: a group rebalance, a restarted fetch session, and a first join without a
 * member id.
 */
const BENIGN_CODES = new Set([27, 70, 71, 79]);
const UUID_BYTES = 16;

/**
 * How to read one API's responses. Flexible versions use compact lengths and tagged fields. From
 * `firstThrottleTimeVersion` on, a response starts with the field `throttle_time_ms`.
 */
type Layout = {
  firstFlexibleVersion: number;
  firstThrottleTimeVersion: number;
  read(fields: FieldReader, version: number): void;
};

const errorCodeOnly = (firstFlexibleVersion: number, firstThrottleTimeVersion: number): Layout => ({
  firstFlexibleVersion,
  firstThrottleTimeVersion,
  read: (fields) => fields.errorCode(),
});

/** Response layouts by API key. Each is read only as far as its last error code. */
const LAYOUTS: Readonly<Record<number, Layout>> = {
  // Produce
  0: {
    firstFlexibleVersion: 9,
    firstThrottleTimeVersion: Infinity,
    read: (fields, version) =>
      fields.forEachPartition(version >= 13, () => {
        fields.errorCode();
        fields.skipBytes(version >= 5 ? 24 : version >= 2 ? 16 : 8);
        if (version < 8) return;
        fields.forEachStruct(() => {
          fields.skipBytes(4);
          fields.skipString();
        });
        fields.skipString();
      }),
  },
  // Fetch
  1: {
    firstFlexibleVersion: 12,
    firstThrottleTimeVersion: 1,
    read(fields, version) {
      if (version >= 7) {
        fields.errorCode();
        fields.skipBytes(4);
      }
      fields.forEachPartition(version >= 13, () => {
        fields.errorCode();
        fields.skipBytes(version >= 5 ? 24 : version >= 4 ? 16 : 8);
        if (version >= 4) fields.forEachStruct(() => fields.skipBytes(16));
        if (version >= 11) fields.skipBytes(4);
        fields.skipRecords();
      });
    },
  },
  // ListOffsets
  2: {
    firstFlexibleVersion: 6,
    firstThrottleTimeVersion: 2,
    read: (fields, version) =>
      fields.forEachPartition(false, () => {
        fields.errorCode();
        if (version === 0) fields.skipIntArray(8);
        else fields.skipBytes(version >= 4 ? 20 : 16);
      }),
  },
  // The Metadata API. Only topic errors count as failures. Partition errors only describe the cluster's state.
  3: {
    firstFlexibleVersion: 9,
    firstThrottleTimeVersion: 3,
    read(fields, version) {
      fields.forEachStruct(() => {
        fields.skipBytes(4);
        fields.skipString();
        fields.skipBytes(4);
        if (version >= 1) fields.skipString();
      });
      if (version >= 2) fields.skipString();
      if (version >= 1) fields.skipBytes(4);
      fields.forEachStruct(() => {
        fields.errorCode();
        fields.skipString();
        fields.skipBytes((version >= 10 ? UUID_BYTES : 0) + (version >= 1 ? 1 : 0));
        fields.forEachStruct(() => {
          fields.skipBytes(version >= 7 ? 14 : 10);
          for (let list = version >= 5 ? 3 : 2; list > 0; list -= 1) fields.skipIntArray(4);
        });
        if (version >= 8) fields.skipBytes(4);
      });
    },
  },
  // OffsetCommit
  8: {
    firstFlexibleVersion: 8,
    firstThrottleTimeVersion: 3,
    read: (fields, version) => fields.forEachPartition(version >= 10, () => fields.errorCode()),
  },
  // OffsetFetch
  9: {
    firstFlexibleVersion: 6,
    firstThrottleTimeVersion: 3,
    read(fields, version) {
      const group = (): void => {
        fields.forEachPartition(version >= 10, () => {
          fields.skipBytes(version >= 5 ? 12 : 8);
          fields.skipString();
          fields.errorCode();
        });
        if (version >= 2) fields.errorCode();
      };
      if (version < 8) return group();
      fields.forEachStruct(() => {
        fields.skipString();
        group();
      });
    },
  },
  // FindCoordinator
  10: {
    firstFlexibleVersion: 3,
    firstThrottleTimeVersion: 1,
    read(fields, version) {
      if (version < 4) return fields.errorCode();
      fields.forEachStruct(() => {
        fields.skipString();
        fields.skipBytes(4);
        fields.skipString();
        fields.skipBytes(4);
        fields.errorCode();
        fields.skipString();
      });
    },
  },
  // JoinGroup, Heartbeat, LeaveGroup, SyncGroup, ConsumerGroupHeartbeat
  11: errorCodeOnly(6, 2),
  12: errorCodeOnly(4, 1),
  13: errorCodeOnly(4, 1),
  14: errorCodeOnly(4, 1),
  68: errorCodeOnly(0, 0),
};

/** Whether a response contains an error code. `start` is the offset after its correlation id. */
export function hasErrorCode(
  { apiKey, version }: { apiKey: number; version: number },
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  const layout = LAYOUTS[apiKey];
  if (layout === undefined) return false;
  const isFlexible = version >= layout.firstFlexibleVersion;
  const fields = new FieldReader(bytes, start, end, isFlexible);
  if (isFlexible) fields.skipTaggedFields();
  if (version >= layout.firstThrottleTimeVersion) fields.skipBytes(4);
  layout.read(fields, version);
  return fields.hasError;
}

/** Reads the fields of a response in order. Error codes beyond the captured bytes count as success. */
class FieldReader {
  hasError = false;
  readonly #bytes: Uint8Array;
  #at: number;
  readonly #end: number;
  readonly #isFlexible: boolean;

  constructor(bytes: Uint8Array, start: number, end: number, isFlexible: boolean) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    this.#isFlexible = isFlexible;
  }

  skipBytes(bytes: number): void {
    this.#at += bytes;
  }

  errorCode(): void {
    const errorCode = this.#at + 2 <= this.#end ? u16(this.#bytes, this.#at) : 0;
    this.hasError ||= errorCode !== 0 && !BENIGN_CODES.has(errorCode);
    this.skipBytes(2);
  }

  skipString(): void {
    if (this.#isFlexible) return this.skipBytes(Math.max(0, this.#varint() - 1));
    const length = u16(this.#bytes, this.#at);
    // A length of -1 means null.
    this.skipBytes(2 + (length === 0xffff ? 0 : length));
  }

  skipRecords(): void {
    this.skipBytes(this.#length());
  }

  /** Skips an array of fixed-width integers. */
  skipIntArray(bytes: number): void {
    this.skipBytes(this.#length() * bytes);
  }

  /** Reads an array of structs. */
  forEachStruct(read: () => void): void {
    for (let left = this.#length(); left > 0 && this.#at < this.#end; left -= 1) {
      read();
      if (this.#isFlexible) this.skipTaggedFields();
    }
  }

  /** Calls `read` for each partition of each topic, positioned after the partition index. */
  forEachPartition(hasTopicIds: boolean, read: () => void): void {
    this.forEachStruct(() => {
      if (hasTopicIds) this.skipBytes(UUID_BYTES);
      else this.skipString();
      this.forEachStruct(() => {
        this.skipBytes(4);
        read();
      });
    });
  }

  /** Skips tagged fields: a count, then tag, length and value of each. */
  skipTaggedFields(): void {
    for (let left = this.#varint(); left > 0 && this.#at < this.#end; left -= 1) {
      this.#varint();
      this.skipBytes(this.#varint());
    }
  }

  #length(): number {
    if (this.#isFlexible) return Math.max(0, this.#varint() - 1);
    const length = u32(this.#bytes, this.#at);
    this.skipBytes(4);
    return length === 0xffff_ffff ? 0 : length;
  }

  /** Reads an unsigned varint. */
  #varint(): number {
    let number = 0;
    for (let factor = 1; this.#at < this.#end; factor *= 128) {
      const byte = this.#bytes[this.#at] ?? 0;
      this.#at += 1;
      number += (byte & 127) * factor;
      if (byte < 128) break;
    }
    return number;
  }
}
