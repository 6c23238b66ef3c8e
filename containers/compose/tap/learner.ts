/**
 * Captures whole requests for as long as it exists. It has a ring buffer of its own, because the tap's is sampled and
 * truncates long packets.
 */
import type { TapLearning, TapLesson } from '../../shared/protocol/tap.ts';
import { Exchanges } from './exchanges.ts';
import { PacketRing } from './packet-ring.ts';
import { Packet } from './packet.ts';
import { send } from './panel-channel.ts';
import type { ParsedRequest } from './request-parser.ts';

const READ_MS = 25;
/** The ring has to hold the scripts of a large page, which arrive all at once. */
const BLOCK_BYTES = 1_024 * 1_024;

function sendLesson({ parts = [], ...lesson }: TapLesson & Pick<ParsedRequest, 'parts'>): void {
  for (const bytes of parts) send({ type: 'body', bytes });
  send({ type: 'lesson', lesson });
}

export class Learner {
  readonly #ring: PacketRing;
  readonly #exchanges: Exchanges;
  readonly #packet = new Packet();
  readonly #timer: NodeJS.Timeout;

  constructor(scope: TapLearning) {
    this.#ring = new PacketRing({ requestsTo: scope.ports }, BLOCK_BYTES);
    this.#exchanges = new Exchanges(scope, sendLesson);
    this.#timer = setInterval(() => this.#read(), READ_MS);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#read();
    this.#exchanges.close();
    this.#ring.close();
  }

  #read(): void {
    this.#ring.read(this.#packet, () => this.#exchanges.add(this.#packet));
  }
}
