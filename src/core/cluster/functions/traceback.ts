/** Shortens a function's error to one line. */

const PYTHON_FRAME = /^ {2}File "([^"]+)", line (\d+)/;
const JAVASCRIPT_FRAME = /^\s+at (?:async )?(?:.* \()?(.+?):(\d+):\d+\)?(?: \{)?$/;
/** The function's own files are relative to its folder. */
const isOwnFile = (file: string): boolean => !/^(?:[/<]|[a-z]+:)/i.test(file);

/** The exception, and its innermost place in the user's own files: `ZeroDivisionError: division by zero (count.py:3)`. */
export function headlineOf(error: string): string {
  const lines = error.split('\n');
  const lastPythonFrame = lines.findLastIndex((line) => PYTHON_FRAME.test(line));
  const isPython = lastPythonFrame >= 0 && /^(?:Traceback|  File)/.test(error);
  const exception = isPython ? lines.slice(lastPythonFrame).find((line) => /^\S/.test(line)) : lines[0];
  const innermostFirst = isPython ? lines.toReversed() : lines;
  const frames = innermostFirst.map((line) => (isPython ? PYTHON_FRAME : JAVASCRIPT_FRAME).exec(line));
  const place = frames.find((frame) => frame !== null && isOwnFile(frame[1] ?? ''));
  return `${exception ?? ''}${place ? ` (${place[1]}:${place[2]})` : ''}`;
}

/** An input's JSON as the user would write it: text without its quotes. The JSON may have been cut. */
export function shownInput(json: string): string {
  try {
    return json.startsWith('"') ? String(JSON.parse(json)) : json;
  } catch {
    return json;
  }
}
