/** The weak spots in what writes store, the most harmful first. Only experiments can show them. */
export const DATA_KINDS = ['false-success', 'lost-work', 'repeated-write', 'race', 'partial-write'] as const;

/** The names of the weak spots. Scripts use them. */
export type WeaknessKind =
  | (typeof DATA_KINDS)[number]
  | 'wrong-response'
  | 'caller-ends'
  | 'pool-leak'
  | 'no-recovery'
  | 'fails-at-start'
  | 'crashes'
  | 'misleading-status'
  | 'no-timeout'
  | 'no-failover'
  | 'drops-requests'
  | 'retry-storm'
  | 'health-check-lies'
  | 'cache-needed'
  | 'fails-when-slow'
  | 'ignores-stop';
