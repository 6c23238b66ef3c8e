/** The state of a row, document or hash that holds a mark: a short label for each field that is not null. */
export type RowState = Record<string, string>;

/** The labels of a field that is null or absent, of a point in time, and of any value that is no label itself. */
export const [NULL, TIME, DATA] = ['(null)', '(set)', '(data)'] as const;

/** Such a field is read as a state at once. Any other has to behave like one. */
export const isStateName = (field: string): boolean =>
  /(?:state|status|stage|phase|outcome)(?:_?(?:id|code))?$/i.test(field);

/** Whether the label says that something has happened, as `is_sent` or `sent_at` do. */
export const isMilestone = (label: string): boolean => label === 'true' || label === TIME;

/**
 * The field of a number that a table with a state column has: its count of rows. Reading it also reads the count in each
 * state, under a field such as `(state done)`.
 */
export const STATES = '(states)';
export const fieldOfState = (label: string): string => `(state ${label})`;
export const stateOfField = (field: string | null): string | null => /^\(state (.+)\)$/.exec(field ?? '')?.[1] ?? null;
