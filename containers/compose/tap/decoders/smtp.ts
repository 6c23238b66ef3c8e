/** SMTP. A mail's text is one request, `message`, which counts where it ends: only then does the server accept it. */
import { textAt, type DecodedRequests, type Decoder, type Protocol } from './decoder.ts';

const OPENING = /^(?:(?:EHLO|HELO|LHLO) |MAIL FROM:)/i;
const OPENING_BYTES = 10;
/** Any other line is a part of a login. */
const COMMAND = /^(?:EHLO|HELO|LHLO|STARTTLS|AUTH|MAIL|RCPT|DATA|RSET|NOOP|QUIT)\b/i;
const MESSAGE_END = '\r\n.\r\n';
/** The last line of a response. The others have a hyphen after their code. */
const STATUS = /^([2-5]\d\d)(?: .*)?\r\n/gm;

export const smtp: Protocol = {
  isRequest: (bytes, start, end) => OPENING.test(textAt(bytes, start, Math.min(end, start + OPENING_BYTES))),
  decoder,
  needsFullCapture: true,
};

const requestsOf = (commands: string[]): DecodedRequests => ({ count: commands.length, isTimed: true, commands });

function decoder(): Decoder {
  /** The last bytes of the message so far; null outside one. */
  let tail: string | null = null;

  const response: Decoder['response'] = (bytes, start, end) => {
    const statuses = [...textAt(bytes, start, end).matchAll(STATUS)].map(([, status]) => Number(status));
    if (statuses.length === 0) return null;
    tail = statuses.at(-1) === 354 ? '\r\n' : null;
    const failures = statuses.map((status) => status >= 400);
    return { errors: failures.filter(Boolean).length, failures, count: statuses.length, isExact: true };
  };
  return {
    request(bytes, start, end) {
      const text = textAt(bytes, start, end);
      if (tail === null) {
        const lines = text.split('\r\n').slice(0, -1);
        return lines.length === 0
          ? null
          : requestsOf(lines.map((line) => COMMAND.exec(line)?.[0].toUpperCase() ?? 'AUTH'));
      }
      const isEnd = (tail + text).includes(MESSAGE_END);
      tail = isEnd ? null : (tail + text).slice(1 - MESSAGE_END.length);
      return isEnd ? requestsOf(['message']) : null;
    },
    response,
    unsolicited: response,
  };
}
