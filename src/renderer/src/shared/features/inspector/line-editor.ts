/** Local echo and line editing for programs without a TTY. Pure. */

/** `line`: unsent input. `send`: completed lines for the program. `echo`: text to display. */
export type Typed = { line: string; send: string; echo: string };

const ENTER = '\r';
const BACKSPACE = '\u007F';

/** Applies typed or pasted `data` to `line`. Escape sequences, such as arrow keys, are ignored. */
export function typeInto(line: string, data: string): Typed {
  const typed: Typed = { line, send: '', echo: '' };
  if (data.startsWith('\u001B')) return typed;
  for (const character of data.replaceAll('\r\n', ENTER).replaceAll('\n', ENTER)) {
    if (character === ENTER) {
      typed.send += `${typed.line}\n`;
      typed.line = '';
      typed.echo += '\r\n';
    } else if (character === BACKSPACE) {
      if (typed.line === '') continue;
      typed.line = Array.from(typed.line).slice(0, -1).join('');
      typed.echo += '\b \b';
    } else if (character >= ' ') {
      typed.line += character;
      typed.echo += character;
    }
  }
  return typed;
}
