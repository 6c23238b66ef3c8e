/** Counts the events in the body of a `text/event-stream` response, ignoring keepalive comments. Pure. */

const [CR, LF] = [13, 10];
const DATA = 'data';

export class EventCounter {
  #count = 0;
  /** The first characters of the current line. */
  #lineStart = '';
  #hasData = false;

  read(bytes: Uint8Array, start: number, end: number): void {
    for (let at = start; at < end; at += 1) {
      const byte = bytes[at] ?? 0;
      if (byte === LF) this.#endLine();
      else if (byte !== CR && this.#lineStart.length < DATA.length) this.#lineStart += String.fromCharCode(byte);
    }
  }

  /** Returns and resets the count. */
  take(): number {
    const count = this.#count;
    this.#count = 0;
    return count;
  }

  /** Handles the end of a line. An empty line completes an event if a `data` line preceded it. */
  #endLine(): void {
    if (this.#lineStart === '' && this.#hasData) this.#count += 1;
    this.#hasData = this.#lineStart !== '' && (this.#hasData || this.#lineStart === DATA);
    this.#lineStart = '';
  }
}
