/** Joins the lines of one output stream into log entries, so that a stack trace stays with its message. Pure. */
import { BoxedTraceback, TRACEBACK } from './boxed-traceback.ts';
import { isPythonFrame } from './frames.ts';

export type RawEntry = { atMs: number; lines: string[] };

/** The lines of one entry follow each other within this time. */
const ENTRY_GAP_MS = 300;
/** A longer entry is truncated in the middle: Python's message and innermost frame come last. */
const LINES_MAX = 400;
/** A JSON line holds a whole stack trace. */
const LINE_LENGTH_MAX = 65_536;

const COLOUR = /\p{Cc}\[[\d;]*m/gu;
const CONTINUES =
  /^(?:\s|$|[}\]"]+,?\s*$|\):?$|Caused by|During handling of|The above exception|Stack trace:|\[stacktrace\]|#\d+ |goroutine \d+ \[|\[signal |created by |Emitted 'error' event|[\w./*()[\]@-]+\((?:[{.0].*)?\)$|.*:in [`'][^']*'$)/;
const COMPLAINT = /^[^{]{0,60}\b(?:WARN(?:ING)?|ERROR|CRITICAL)\b/;
const PREFIXED = /^\{|^.{0,60}(?:\d\d:\d\d:\d\d|\b(?:DEBUG|INFO|WARN(?:ING)?|ERROR|CRITICAL|FATAL)\b)/;
const SAME_WRITE_MS = 5;
/** Rails repeats its tags, such as the request's id, on each line of an exception, even on the blank ones. */
const ONLY_TAGS = /^(?:[A-Z], \[.{1,60} -- : )?(?:\[[^\]]{1,100}\] ){1,8}\s*$/;

export class EntrySplitter {
  readonly #boxes = new BoxedTraceback();
  #open: RawEntry | null = null;
  #lastMs = 0;
  /** Python's message follows its frames. */
  #awaitsMessage = false;
  #lastText = '';

  /** Returns the entry that this line has ended. */
  push(raw: string, atMs: number): RawEntry | null {
    const line = raw.slice(0, LINE_LENGTH_MAX).replaceAll(COLOUR, '');
    const text = ONLY_TAGS.test(line) ? '' : this.#boxes.unbox(line.trimEnd());
    const ended = this.flush(this.#continues(text) || this.#wraps(text, atMs) ? atMs : Infinity);
    if (/^\S/.test(text)) this.#awaitsMessage = false;
    else this.#awaitsMessage ||= isPythonFrame(text);
    this.#lastMs = atMs;
    if (text === '') return ended;
    this.#lastText = text;
    const { lines } = (this.#open ??= { atMs, lines: [] });
    if (lines.push(text) > LINES_MAX) lines.splice(LINES_MAX / 2, 1);
    return ended;
  }

  /** Returns the open entry if no further line can belong to it. */
  flush(nowMs: number): RawEntry | null {
    if (nowMs - this.#lastMs <= ENTRY_GAP_MS) return null;
    const ended = this.#open;
    this.#open = null;
    return ended;
  }

  /** Whether this is a further line of a logger's warning or error: it came in the same moment, without a prefix. */
  #wraps(text: string, atMs: number): boolean {
    const head = this.#open?.lines[0] ?? '';
    return atMs - this.#lastMs <= SAME_WRITE_MS && COMPLAINT.test(head) && !PREFIXED.test(text);
  }

  #continues(text: string): boolean {
    // A traceback belongs to the message before it, or to the exception that led to it.
    if (text === TRACEBACK) return this.#open?.lines.length === 1 || /exception(?: occurred)?:$/.test(this.#lastText);
    // Node.js prints its message after the source line that it underlines.
    return this.#awaitsMessage || /^\s*\^+$/.test(this.#lastText) || CONTINUES.test(text.slice(0, 500));
  }
}
