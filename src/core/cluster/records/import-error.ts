/** Why a file or one of its rows cannot be imported. The window has a text for each problem. */
export type ImportProblem =
  | 'workbook'
  | 'one-column'
  | 'unclosed-quote'
  | 'stray-quote'
  | 'long-row'
  | 'not-json'
  | 'no-list'
  | 'extra-cells'
  | 'no-key'
  | 'no-value'
  | 'two-values'
  | 'split-value'
  | 'key-not-text'
  | 'type-not-text'
  | 'unknown-encoding'
  | 'not-base64'
  | 'duplicate-key';

export class ImportError extends Error {
  readonly problem: ImportProblem;
  readonly values: Readonly<Record<string, string | number>>;

  constructor(problem: ImportProblem, values: ImportError['values'] = {}) {
    super([problem, ...Object.values(values)].join(' '));
    this.problem = problem;
    this.values = values;
  }
}
