/** A message may also stand in a script, in JSON, or alone in a body. There, only a comparison with a success shows it. Pure. */
import { plain } from '../resilience/recording/response-classifier.ts';
import { piecesOf, saysTheSame } from './flash-message.ts';
import { parseJson } from './json-text.ts';

/** A call whose first argument is a text with a space, as in `alert("Not saved")`. */
const CALL = /\w\(\s*(["'])(\p{L}[^\s"'\\]{0,40} (?:\\.|(?!\1)[^\\\n]){1,300})\1/gu;
/** A single word, such as `queued`, may be another kind of success. */
const SENTENCE = /^\p{L}\S* .*\p{L}/u;
/** A longer body that is no page has data in it. */
const LENGTH_MAX = 5_000;

/** With a space around each word, because `ok` is also a part of `/books`. */
const delimited = (text: string): string => `-${plain(text)}-`.replaceAll(/[^\p{L}\d]+/gu, ' ');

const shownBy = (script: string): string[] => [...script.matchAll(CALL)].map(([, , text = '']) => text);

/** A number or a flag is named after its field. Either may be what tells the client of a success. */
function textsIn(value: unknown, name = ''): string[] {
  if (typeof value === 'string') return shownBy(value).length > 0 ? shownBy(value) : [value];
  if (typeof value !== 'object') return [`(${name})`];
  return Object.entries(value ?? {}).flatMap(([key, one]) => textsIn(one, key));
}

function textsOf(body: string): string[] {
  const json = parseJson(body);
  return json === undefined && body.includes('</')
    ? shownBy(body)
    : body.length > LENGTH_MAX
      ? []
      : textsIn(json ?? body);
}

/** It may add a reservation, or have lost a value that it usually names. */
const stillSays = (piece: string, usual: string): boolean =>
  saysTheSame(piece, usual) ||
  piece.startsWith(usual.replace(/[.!]$/, '')) ||
  saysTheSame(usual, piece.replaceAll(/\S*\b(?:null|undefined|None)\b\S*/g, '0'));

/** The sentences of `body`, if nothing is left of what `success` says. What only echoes the `request` says nothing. */
export function replacedMessageOf(body: string, success: string, request: string): string[] {
  const sent = delimited(request);
  const isEcho = (text: string): boolean => sent.includes(delimited(text));
  const [own = [], usual = []] = [body, success].map((one) =>
    textsOf(one)
      .filter((text) => !isEcho(text))
      .flatMap(piecesOf)
      .filter(Boolean),
  );
  const isReplaced = usual.length > 0 && !usual.some((one) => own.some((piece) => stillSays(piece, one)));
  return isReplaced ? own.filter((piece) => SENTENCE.test(piece)) : [];
}
