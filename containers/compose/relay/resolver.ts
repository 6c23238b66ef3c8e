/**
 * Answers the DNS queries that Docker cannot (RFC 1035). Each host outside the project gets an address of its own that
 * leads nowhere, so that a call to it fails like a refused one, and its tap can name the host and the port. Pure.
 */
import type { ResolverSettings } from '../../shared/protocol/relay.ts';
import { questionIn } from '../tap/decoders/dns.ts';

const TYPE_A = 1;
/** A response with recursion available, and its codes. */
const [RESPONSE, NO_SUCH_NAME] = [0x8180, 3];
/** A pointer to the question's name, type A, class IN, no time to live, and four bytes of data. */
const RECORD = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4];
/** 198.18.0.0/15 is reserved for tests (RFC 2544). */
const ADDRESS_PREFIX = [198, 18];
/** A DNS label can hold any bytes, and these names are printed. */
const HOST_NAME = /^[\w.-]{1,253}$/;

export class Resolver {
  readonly #settings: ResolverSettings;
  readonly #numbers = new Map<string, number>();

  constructor(settings: ResolverSettings) {
    this.#settings = settings;
  }

  /** `host` is set if the query asks for the address of a host outside the project. */
  answer(query: Buffer): { response: Buffer | null; host: string | null } {
    const question = questionIn(query, 0, query.length);
    if (question === null) return { response: null, host: null };
    const { host, type, end } = question;
    const isOutside = this.#isOutside(host);
    const record = isOutside && type === TYPE_A ? [...RECORD, ...this.#addressOf(host)] : [];
    const response = Buffer.concat([query.subarray(0, end), Buffer.from(record)]);
    response.writeUInt16BE(RESPONSE + (isOutside ? 0 : NO_SUCH_NAME), 2);
    response.fill(0, 6, 12).writeUInt16BE(Math.min(record.length, 1), 6);
    return { response, host: record.length > 0 ? host : null };
  }

  /** Docker passes on the name of a service that is down, which must stay unknown. */
  #isOutside(host: string): boolean {
    const { ownNames, hasNeighbours } = this.#settings;
    const isReverse = host.endsWith('.arpa');
    return HOST_NAME.test(host) && !isReverse && !ownNames.includes(host) && (hasNeighbours || host.includes('.'));
  }

  #addressOf(host: string): number[] {
    const number = this.#numbers.get(host) ?? this.#numbers.size + 1;
    this.#numbers.set(host, number);
    return [...ADDRESS_PREFIX, (number >> 8) & 255, number & 255];
  }
}
