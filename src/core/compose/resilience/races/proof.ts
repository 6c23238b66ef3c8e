/** The evidence of a weak spot that the fault `twice` found, as it is stored and printed as JSON. */

/** One of two simultaneous requests. Times are in ms since the first began. */
export type RaceSide = {
  /** What stood for `{value}` in it; null if the request has no mark. */
  mark: string | null;
  /** Null if no response arrived. */
  status: number | null;
  atMs: number;
  endMs: number;
  /** Its calls that read and write the place. Without trace headers, calls are assigned to a side by their order. */
  calls: { name: string; atMs: number; endMs: number; isWrite: boolean }[];
};

export type RaceProof = {
  /** Such as `POST /members`. */
  request: string;
  /** Such as `db: members`, or `db: stock.units`. */
  place: string;
  effect: 'duplicate' | 'lost-update';
  /** How many of the two writes the place held when they were sent in turn, and at once. */
  stored: { inTurn: number; atOnce: number };
  sides: [RaceSide, RaceSide];
};
