/** The names of the weak spots. Scripts use them. */
export type WeaknessKind =
  | 'false-success'
  | 'repeated-write'
  | 'lost-work'
  | 'partial-write'
  | 'caller-ends'
  | 'pool-leak'
  | 'no-recovery'
  | 'fails-at-start'
  | 'crashes'
  | 'misleading-status'
  | 'no-timeout'
  | 'drops-requests'
  | 'retry-storm'
  | 'health-check-lies'
  | 'cache-needed'
  | 'fails-when-slow'
  | 'ignores-stop';
