/**
 * Test helper: parses `strace -f -o` output. A call is one line, or two (`… <unfinished ...>` and `<... name
 * resumed>…`) if another thread's call came in between, so line order is event order.
 */

type Call = { name: string; file: string; text: string; begun: number; ended: number };

/**
 * Checks the order: log entry for `id` written, then fdatasync started and returned, then the 2xx for `id` sent.
 * Returns null if it holds, otherwise a description of the violation.
 */
export function firstUnsynced(lines: readonly string[], id: string): string | null {
  const calls = readCalls(lines);
  const response = calls.find(
    ({ name, text }) => name !== 'fdatasync' && /HTTP\/1\.1 2\d\d/.test(text) && text.includes(id),
  );
  if (response === undefined) return 'no 2xx was seen';
  const written = calls.find(({ text }) => text.includes(id) && /\\"e\\":\\"(new|batch)\\"/.test(text));
  if (written === undefined) return 'no entry was seen';
  const synced = calls.find(
    ({ name, file, text, begun, ended }) =>
      name === 'fdatasync' &&
      file === written.file &&
      text.includes('= 0') &&
      begun > written.ended &&
      ended < response.begun,
  );
  return synced === undefined ? `answered at line ${response.begun}, no sync between` : null;
}

function readCalls(lines: readonly string[]): Call[] {
  const calls: Call[] = [];
  const open = new Map<string, Call>();
  lines.forEach((line, at) => {
    const begun = /^(\d+) +\S+ (\w+)\((\d+)/.exec(line);
    if (begun !== null) {
      const [, thread = '', name = '', file = ''] = begun;
      const call = { name, file, text: line, begun: at, ended: at };
      calls.push(call);
      if (line.includes('<unfinished ...>')) open.set(`${thread} ${name}`, call);
      return;
    }
    const resumed = /^(\d+) +\S+ <\.\.\. (\w+) resumed>/.exec(line);
    const call = resumed === null ? undefined : open.get(`${resumed[1]} ${resumed[2]}`);
    if (call === undefined) return;
    call.ended = at;
    call.text += line;
  });
  return calls;
}
