/** Rewrites the tracebacks that Rich draws in boxes, as for structlog, into Python's plain form. Pure. */

export const TRACEBACK = 'Traceback (most recent call last):';

const TOP = /^╭─+ Traceback \(most recent call last\) ─+╮$/;
/** Source lines are indented or marked, and local variables have a box of their own. */
const HEADING = /^│ ([^\s❱│╭╰].*?) *│$/;
const FRAME = /^(.+):(\d+) ?in\b/;
const HEADING_MAX = 500;

export class BoxedTraceback {
  #isInside = false;
  /** A long path wraps. */
  #heading = '';

  /** Returns the line in plain form, which is empty for borders, source lines and variables. */
  unbox(text: string): string {
    this.#isInside = TOP.test(text) || (this.#isInside && /^[│╰]/.test(text));
    if (!this.#isInside) return text;
    const part = HEADING.exec(text.slice(0, HEADING_MAX))?.[1];
    this.#heading = part === undefined ? '' : (this.#heading + part).slice(-HEADING_MAX);
    const [, file, line] = FRAME.exec(this.#heading) ?? [];
    if (file === undefined) return TOP.test(text) ? TRACEBACK : '';
    this.#heading = '';
    return `  File "${file}", line ${line}`;
  }
}
