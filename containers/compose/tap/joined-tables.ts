/** Finds the tables that a call uses beside the one after which it is named. Pure. */
import { ANY_TABLE } from '../../shared/protocol/call-gate.ts';
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import type { DecodedRequests } from './decoders/decoder.ts';

/** The BSON string that names the collection of a `$lookup`, a `$graphLookup` or a `$unionWith`. */
const LOOKUP = /(?:from|coll|\$unionWith)\0.\0\0\0([\w.-]+)\0/gs;

/** `text` returns the segment's bytes. */
export function joinedTablesOf(protocol: TapProtocol, decoded: DecodedRequests, text: () => string): string[] {
  if (protocol === 'mongodb')
    return decoded.commands?.[0]?.startsWith('aggregate ')
      ? Array.from(text().matchAll(LOOKUP), ([, name = '']) => name)
      : [];
  return (decoded.queries ?? []).flatMap((query) =>
    query?.isTruncated && query.name.startsWith('SELECT') ? ANY_TABLE : (query?.sources ?? []),
  );
}
