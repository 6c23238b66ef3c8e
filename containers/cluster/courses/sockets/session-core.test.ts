/** Protocol C without sockets, for any segmentation of the byte stream. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { MESSAGE_BYTES_MAX, SocketSession, stepSession } from './session-core.ts';
import type { SessionEffect, SessionEvent } from './session-core.ts';
import { cutAt, isText, unfinishedBytes } from './utf8.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

class Peer {
  readonly session = new SocketSession();
  readonly effects: SessionEffect[] = [];

  feed(event: SessionEvent): this {
    const effects = stepSession(this.session, event);
    this.effects.push(...effects);
    return this;
  }

  say(...pieces: (string | Uint8Array)[]): this {
    for (const piece of pieces) this.feed({ kind: 'bytes', bytes: typeof piece === 'string' ? bytesOf(piece) : piece });
    return this;
  }

  pause(): this {
    return this.feed({ kind: 'pause' });
  }

  settle(answer = '127.0.0.1:1'): this {
    return this.feed({ kind: 'settled', response: answer });
  }

  get told(): string[] {
    return this.effects.flatMap((effect) => (effect.kind === 'write' ? [effect.text] : []));
  }

  get stored(): string[] {
    return this.effects.flatMap((effect) => (effect.kind === 'store' ? [textOf(effect.bytes)] : []));
  }

  get kinds(): string[] {
    return this.effects.map(({ kind }) => kind);
  }
}

describe('a new peer', () => {
  test('is greeted only if it has not sent anything', () => {
    expect(new Peer().feed({ kind: 'greeting-due' }).told).toEqual(['Hola, este es el servidor']);
    expect(new Peer().say('Cliente').feed({ kind: 'greeting-due' }).told).toEqual([]);
    expect(new Peer().say('Cli').feed({ kind: 'greeting-due' }).told).toEqual([]);
  });

  test.each([['Cliente'], ['cliente'], ['Cliente\n'], ['Cliente\r\n'], [' Cliente'], ['\ufeffCliente'], ['Cliente\0']])(
    'that sends %j is a client',
    (word) => {
      const peer = new Peer().say(word);
      expect(peer.effects).toContainEqual({ kind: 'is', role: 'client' });
      expect(peer.session.rest).toHaveLength(0);
    },
  );

  test.each([['Datanode'], ['datanode\n'], ['Datanode 6001'], ['Datanode:6001\n']])(
    'that sends %j is a datanode',
    (word) => {
      const peer = new Peer().say(word, 'Alive');
      expect(peer.effects).toEqual([
        { kind: 'is', role: 'datanode' },
        { kind: 'alive', times: 1 },
      ]);
    },
  );

  test('may send its keyword byte by byte', () => {
    const peer = new Peer().say(...'Datanode'.split(''));
    expect(peer.effects.at(-1)).toEqual({ kind: 'is', role: 'datanode' });
  });

  test('may send its keyword and first message together', () => {
    const peer = new Peer().say('Clientehola').pause();
    expect(peer.stored).toEqual(['hola']);
  });

  test('can run the first exercise step by step or in one packet', () => {
    const turns = new Peer().say('Hola servidor').feed({ kind: 'greeting-due' }).say('quit');
    const glued = new Peer().say('Hola servidorquit');
    for (const { told, kinds } of [turns, glued]) {
      expect(told).toEqual(['Hola Cliente!', 'Te has desconectado']);
      expect(kinds.at(-1)).toBe('close');
    }
  });

  test.each([
    ['Mensaje de prueba'],
    ['Hola Servidor!'],
    ['Hola servidor, soy el cliente 1'],
    ['client | Hola'],
    ['Cliente 1: hola'],
    ['quite good'],
    ['a'.repeat(1_500)],
  ])('that sends no keyword is a client, with %j as its first message', (message) => {
    const peer = new Peer().say(message).pause().settle();
    expect(peer.effects).toContainEqual({ kind: 'is', role: 'client' });
    peer.say('Como estas').pause().settle();
    expect(peer.stored).toEqual([message, 'Como estas']);
    expect(peer.say('exit').pause().kinds.at(-1)).toBe('close');
  });

  test('can send messages after the greeting of the first exercise', () => {
    const peer = new Peer().say('Hola Servidor').say('Hola de nuevo').pause().settle();
    expect([peer.told[0], peer.stored]).toEqual(['Hola Cliente!', ['Hola de nuevo']]);
  });

  test('that sends the keyword Cliente cannot disconnect with exit', () => {
    const peer = new Peer().say('Cliente', 'exit').pause().settle();
    expect(peer.stored).toEqual(['exit']);
  });

  test.each([[[0x16, 3, 1, 2, 0]], [Array.from({ length: 10 }, () => 0)]])(
    'that speaks TLS or another binary protocol is rejected: %j',
    (bytes) => {
      const peer = new Peer().say(Uint8Array.from(bytes)).pause();
      expect(peer.kinds).toEqual(['await-pause', 'strange', 'write', 'close']);
    },
  );

  test('that speaks HTTP gets an HTTP 400 response', () => {
    const peer = new Peer().say('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
    expect(peer.told[0]).toMatch(/^HTTP\/1\.1 400 /);
    expect(peer.kinds.at(-1)).toBe('close');
  });

  test('that sends a flood of binary data is disconnected', () => {
    const flood = new Uint8Array(100_000).fill(0xff);
    const peer = new Peer().say(flood).say(flood).say(flood);
    expect(peer.kinds.at(-1)).toBe('close');
    expect(peer.session.rest).toHaveLength(0);
  });
});

describe('messages', () => {
  const client = (): Peer => new Peer().say('Cliente');

  test('a pause ends a message, which gets its response before the next one is stored', () => {
    const peer = client().say('uno ', 'y medio').pause().say('dos').pause();
    expect(peer.stored).toEqual(['uno y medio']);
    peer.settle('10.0.0.1:7400').pause();
    expect(peer.stored).toEqual(['uno y medio', 'dos']);
    expect(peer.told).toEqual(['10.0.0.1:7400']);
  });

  test('salir ends the session, even after a message', () => {
    const peer = client().say('uno').pause().settle().say('salir\n').pause();
    expect(peer.stored).toEqual(['uno']);
    expect(peer.kinds.at(-1)).toBe('close');
  });

  test('byte order marks from C# and NUL terminators from C are stripped', () => {
    const peer = client().say('\0').pause().say('\ufeffuno\0').pause().settle().say('SALIR\0').pause();
    expect(peer.stored).toEqual(['uno']);
    expect(peer.kinds.at(-1)).toBe('close');
  });

  test('NUL padding is stripped from text but kept in binary data', () => {
    const padded = (text: string, length = 1_024) => text.padEnd(length, '\0');
    const peer = new Peer().say(padded('Cliente')).pause().say(padded('uno', 2_048)).settle();
    expect(peer.say(padded('salir')).pause().kinds.at(-1)).toBe('close');
    expect(peer.stored).toEqual(['uno']);
    const glued = new Peer()
      .say(padded('Cliente') + padded('uno'))
      .pause()
      .settle();
    expect(glued.stored).toEqual(['uno']);
    const exercise = new Peer().say(padded('Hola servidor')).say(padded('quit'));
    expect(exercise.told).toEqual(['Hola Cliente!', 'Te has desconectado']);
    const undeclared = new Peer().say('Mensaje de prueba\0').pause().settle();
    expect(undeclared.stored).toEqual(['Mensaje de prueba']);
    const bytes = Uint8Array.of(0xff, 0xd8, 1, 0, 0);
    const sender = client().say(bytes).pause().settle().say(new Uint8Array(5)).pause();
    expect(sender.effects).toContainEqual({ kind: 'store', bytes });
    expect(sender.effects).toContainEqual({ kind: 'store', bytes: new Uint8Array(5) });
  });

  test('a client that half-closes still gets its response', () => {
    const peer = client().say('uno').feed({ kind: 'end' });
    expect(peer.stored).toEqual(['uno']);
    expect(peer.kinds.at(-1)).not.toBe('close');
    peer.settle();
    expect(peer.kinds.slice(-2)).toEqual(['write', 'close']);
  });

  test('a character split across packets is awaited, but not forever', () => {
    const [first, second] = [bytesOf('café').subarray(0, 4), bytesOf('café').subarray(4)];
    const whole = client().say(first).pause();
    expect(whole.stored).toEqual([]);
    whole.say(second).pause();
    expect(whole.stored).toEqual(['café']);
    const broken = client().say(first).pause().pause();
    expect(broken.stored).toEqual(['caf\ufffd']);
  });

  test('messages separated by pauses arrive intact, regardless of packet boundaries', () => {
    fc.assert(
      fc.property(
        fc.array(
          fc.tuple(fc.string({ minLength: 1, maxLength: 400, unit: 'grapheme' }), fc.array(fc.nat(), { maxLength: 6 })),
          {
            maxLength: 6,
          },
        ),
        (messages) => {
          const peer = client();
          const sent = messages.filter(
            ([text]) => text.trim() !== 'salir' && bytesOf(text).length <= MESSAGE_BYTES_MAX,
          );
          for (const [text, cuts] of sent) {
            const bytes = bytesOf(text);
            const places = [0, ...cuts.map((cut) => cut % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
            for (const [at, place] of places.entries()) {
              if (at > 0) peer.say(bytes.subarray(places[at - 1], place));
            }
            peer.pause().settle();
          }
          expect(peer.stored).toEqual(sent.map(([text]) => text));
        },
      ),
    );
  });

  test('a flood is split into messages of at most 2,048 bytes, without losing or splitting characters', () => {
    fc.assert(
      fc.property(
        fc.array(fc.string({ minLength: 1, maxLength: 3_000, unit: 'grapheme' }), { maxLength: 6 }),
        (texts) => {
          const peer = client().say(...texts.filter((text) => text !== ''));
          for (let n = 0; n < 50 && peer.session.rest.length > 0; n++) peer.pause().settle();
          expect(peer.stored.join('')).toBe(texts.join(''));
          for (const text of peer.stored) expect(bytesOf(text).length).toBeLessThanOrEqual(MESSAGE_BYTES_MAX);
        },
      ),
    );
  });
});

test('heartbeats are counted regardless of packet boundaries', () => {
  const peer = new Peer().say('DatanodeAlive', 'Al', 'iveAli', 've', 'xxAlivexx'.repeat(3));
  const times = peer.effects.flatMap((effect) => (effect.kind === 'alive' ? [effect.times] : []));
  expect(times.reduce((sum, one) => sum + one, 0)).toBe(6);
  peer.say(new Uint8Array(1_000_000));
  expect(peer.session.rest.length).toBeLessThan(8);
});

test('UTF-8 helpers handle complete, partial and invalid characters', () => {
  for (const text of ['a', 'é', '€', '😀']) {
    const bytes = bytesOf(text);
    expect(unfinishedBytes(bytes)).toBe(0);
    for (let cut = 1; cut < bytes.length; cut++) expect(unfinishedBytes(bytes.subarray(0, cut))).toBe(cut);
    expect(cutAt(bytesOf(`a${text}`), bytes.length)).toHaveLength(1);
  }
  expect(unfinishedBytes(new Uint8Array([0x80, 0x80, 0x80, 0x80]))).toBe(0);
  expect(cutAt(new Uint8Array(5).fill(0x80), 3)).toHaveLength(3);
  expect([isText(bytesOf('é')), isText(new Uint8Array([0xc3]))]).toEqual([true, false]);
});
