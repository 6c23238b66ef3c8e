/** Finds the calls whose cut made a request go wrong. Pure. */
import { nameOf, UNKNOWN_COMMAND } from '../facts/calls.ts';
import type { Call } from '../recording/events.ts';
import type { CutPoint } from './circumstances.ts';

/** A call within its request. `key` is the same for the corresponding call of another copy. */
export type Position = { key: string; name: string; after: string | undefined; call: Call };
type Copy = { positions: readonly Position[] };

/** A call is blamed only if its cut went wrong at least this often. Below that, it may be a bystander. */
const MIN_WRONG_RATIO = 0.5;

const wasCut = ({ call }: Position): boolean => call.isCut === true || call.isUnserved === true;
const sideOf = ({ call }: Position): CutPoint['lost'] => (call.isUnserved ? 'request' : 'response');

/** Numbers the calls of one request. A COMMIT is named with its first write. */
export function positionsOf(calls: readonly Call[]): Position[] {
  const counts = new Map<string, number>();
  /** By connection, the writes of its open transaction. */
  const open = new Map<number, string[]>();
  let permanent: string | undefined;
  return calls.map((call) => {
    const [command, after, writes] = [nameOf(call), permanent, open.get(call.callerPort)];
    const commits = /^(?:COMMIT|END|EXEC)$/i.test(command) && writes?.[0] !== undefined;
    const name = commits ? `${command} (${writes[0]})` : command;
    if (/^(?:BEGIN|START|MULTI)\b/i.test(command)) open.set(call.callerPort, []);
    else if (/^(?:COMMIT|END|EXEC|ROLLBACK|DISCARD)$/i.test(command)) open.delete(call.callerPort);
    else if (call.write) writes?.push(command);
    if (!call.isUnserved && (commits || (call.write && writes === undefined))) permanent = name;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    const key = `${name} #${counts.get(name)}`;
    // Only its number tells apart a call whose command is not decoded.
    return { key, name: (call.command ?? UNKNOWN_COMMAND) === UNKNOWN_COMMAND ? key : name, after, call };
  });
}

export type Blame<One> = { position: Position; point: CutPoint; copies: One[] };

/** The fewest cuts that account for the `wrong` copies among `all`. Calls that write come first. */
export function blameCuts<One extends Copy>(all: readonly One[], wrong: readonly One[]): Blame<One>[] {
  const cuts = all.flatMap((copy) => copy.positions.filter(wasCut).map((position) => ({ copy, position })));
  const ratioOf = ({ point }: Blame<One>): number => point.count / point.total;
  const writes = ({ position }: Blame<One>): number => Number(position.call.write !== undefined);
  const candidates = [...Map.groupBy(cuts, ({ position }) => `${position.key} ${sideOf(position)}`).values()]
    .flatMap((group): Blame<One> | [] => {
      const hits = group.filter(({ copy }) => wrong.includes(copy));
      const position = hits[0]?.position;
      if (position === undefined || hits.length < MIN_WRONG_RATIO * group.length) return [];
      const { name, after } = position;
      const point = { name, lost: sideOf(position), ...(after && { after }), count: hits.length, total: group.length };
      return { position, point, copies: hits.map(({ copy }) => copy) };
    })
    .toSorted((a, b) => ratioOf(b) - ratioOf(a) || b.point.count - a.point.count || writes(b) - writes(a));
  const unexplained = new Set(wrong);
  return candidates
    .filter(({ copies }) => copies.filter((copy) => unexplained.delete(copy)).length > 0)
    .toSorted((a, b) => writes(b) - writes(a));
}
