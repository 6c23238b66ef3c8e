/**
 * Turns names that an application builds from data, such as Redis keys, into patterns: `order:17:lines` becomes
 * `order:*:lines`. A name keeps its pattern for as long as the `NamePatterns` lives.
 */

const UUID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi;
const WORD = /^([a-z]{0,24}|[A-Z]{1,24}|[A-Z]?[a-z]{2,16}([A-Z][a-z]+){0,5}|v\d)$/;
/** A number, or hexadecimal digits that are too many for a word. */
const NUMBER = /^(\d+|[0-9a-f]{6,}|[0-9A-F]{6,})$/;
const PUNCTUATION = /([-_./{}]+)/;
const SEGMENT_LENGTH_MAX = 64;
/** What follows one of these is a person's name or a secret, even if it looks like a word. */
const PERSONAL =
  /(^|[-_./{])(user(name)?|account|customer|member|profile|login|e?mail|name|sess(ion)?|token|secret|password)s?$/i;

/** More words than this in one position are data. The first position has more, since it names all kinds of keys. */
const WORDS_MAX = { first: 200, later: 32 };
/** This many random identifiers of one length show that a word of that length beside them is one too. */
const IDENTIFIERS_MIN = 3;

/** Replaces the identifiers in a part of a name. Unless it is made of words, numbers and marks, all of it is one. */
export function shapeOf(segment: string, prefix: string): string {
  if (/^[a-z]{1,5}$/.test(segment)) return segment;
  if (segment.includes('@')) return '*';
  const parts = segment.replace(UUID, '0').split(PUNCTUATION);
  const shapes: string[] = [];
  for (const [index, part] of parts.entries()) {
    const isPunctuation = index % 2 === 1;
    if (!isPunctuation && (NUMBER.test(part) || part.toLowerCase().includes(prefix))) shapes.push('*');
    else if (isPunctuation || WORD.test(part)) shapes.push(part);
    else return '*';
  }
  const shape = shapes.join('').replace(/\*([-_./]+\*)+/g, '*');
  return shape.length > SEGMENT_LENGTH_MAX ? '*' : shape;
}

/** What is known of the segments that follow one beginning. */
class Position {
  /** The shapes that appear in patterns, each with the position after it. */
  readonly next = new Map<string, Position>();
  readonly identifiersByLength = new Map<number, number>();
  isCrowded = false;

  after(shape: string): Position {
    const position = this.next.get(shape) ?? new Position();
    this.next.set(shape, position);
    return position;
  }
}

export class NamePatterns {
  readonly #prefix: string;
  readonly #first = new Position();

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** The pattern of each name. Names that are passed together help to tell words from identifiers. */
  of(names: readonly string[]): string[] {
    const entries = names.map((name) => ({ rest: name.split(':').toReversed(), shapes: [] as string[] }));
    const pending = [{ position: this.#first, previous: '', entries }];
    for (let group = pending.pop(); group !== undefined; group = pending.pop()) {
      const { position, previous } = group;
      const longer = group.entries.filter(({ rest }) => rest.length > 0);
      const segments = longer.map(({ rest }) => rest.pop() ?? '');
      const shapes = PERSONAL.test(previous) ? segments.map(() => '*') : this.#shapesAt(position, segments);
      for (const [shape, members] of Map.groupBy(longer, (_, index) => shapes[index] ?? '*')) {
        // An identifier may contain colons itself, as an IPv6 address does.
        const continues = shape === '*' && previous === '*';
        if (!continues) for (const member of members) member.shapes.push(shape);
        pending.push({ position: continues ? position : position.after(shape), previous: shape, entries: members });
      }
    }
    return entries.map(({ shapes }) => shapes.join(':'));
  }

  #shapesAt(position: Position, segments: readonly string[]): string[] {
    const { next, identifiersByLength } = position;
    const shapes = new Map([...new Set(segments)].map((segment) => [segment, shapeOf(segment, this.#prefix)]));
    const identifiers = [...shapes].filter(([segment, shape]) => shape === '*' && /^(?!\d+$)[\w-]+$/.test(segment));
    for (const [length, { length: count }] of Map.groupBy(identifiers, ([segment]) => segment.length))
      identifiersByLength.set(length, Math.max(count, identifiersByLength.get(length) ?? 0));
    const wordsMax = position === this.#first ? WORDS_MAX.first : WORDS_MAX.later;
    position.isCrowded ||= new Set([...next.keys(), ...shapes.values()]).size > wordsMax;
    return segments.map((segment) => {
      const shape = shapes.get(segment) ?? '*';
      const isLikeIdentifiers = (identifiersByLength.get(segment.length) ?? 0) >= IDENTIFIERS_MIN;
      return next.has(shape) || !(position.isCrowded || (isLikeIdentifiers && shape === segment)) ? shape : '*';
    });
  }
}
