/**
 * libc bindings for packet and netlink sockets, which Node does not support. Uses koffi, whose binary is in the base
 * image (docker-base.ts).
 */
import { closeSync } from 'node:fs';
import { createRequire } from 'node:module';
import type koffiModule from 'koffi';

const KOFFI_FILE = '/usr/local/lib/orrery/koffi.node';

type Koffi = typeof koffiModule;
type Call = (...args: (number | bigint | Uint8Array | null)[]) => number;

export const koffi = createRequire(import.meta.url)(KOFFI_FILE) as Koffi;
const libc = koffi.load('libc.so.6');
const declare = (declaration: string): Call => libc.func(declaration) as unknown as Call;

const calls = {
  socket: declare('int socket(int domain, int type, int protocol)'),
  setsockopt: declare('int setsockopt(int fd, int level, int name, const void* value, uint32 length)'),
  getsockopt: declare('int getsockopt(int fd, int level, int name, void* value, uint32* length)'),
  bind: declare('int bind(int fd, const void* address, uint32 length)'),
  send: declare('long send(int fd, const void* bytes, size_t length, int flags)'),
  sendto: declare('long sendto(int fd, const void* bytes, size_t length, int flags, const void* to, uint32 size)'),
  recv: declare('long recv(int fd, void* bytes, size_t length, int flags)'),
};
const mmap = libc.func('void* mmap(void* at, size_t length, int access, int flags, int fd, long offset)');
const munmap = libc.func('int munmap(void* at, size_t length)');

const EAGAIN = 11;
const MSG_DONTWAIT = 0x40;
const READ_AND_WRITE = 3;
const MAP_SHARED = 1;

const errnoError = (operation: string): Error => new Error(`${operation} failed (errno ${koffi.errno()})`);

function checked(operation: string, result: number): number {
  if (result < 0) throw errnoError(operation);
  return result;
}

export class RawSocket {
  readonly fd: number;
  /** Kept here, because polling stops when the handle is garbage-collected. */
  #poll: ReturnType<Koffi['node']['poll']> | null = null;
  #mapping: [pointer: unknown, length: number] | null = null;

  constructor(domain: number, type: number, protocol: number) {
    this.fd = checked('socket', calls.socket(domain, type, protocol));
  }

  /** Sets a socket option. `value` is an integer or the bytes of a C struct. */
  option(level: number, name: number, value: Uint8Array | number): void {
    const bytes = typeof value === 'number' ? new Uint8Array(new Int32Array([value]).buffer) : value;
    checked(`socket option ${name}`, calls.setsockopt(this.fd, level, name, bytes, bytes.length));
  }

  /** Reads a socket option of `length` bytes. */
  read(level: number, name: number, length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    const lengths = new Uint8Array(new Uint32Array([length]).buffer);
    checked(`socket option ${name}`, calls.getsockopt(this.fd, level, name, bytes, lengths));
    return bytes;
  }

  /** Sets a socket option and ignores failure, for options that older kernels lack. */
  tryOption(level: number, name: number, value: number): void {
    calls.setsockopt(this.fd, level, name, new Uint8Array(new Int32Array([value]).buffer), 4);
  }

  bind(address: Uint8Array): void {
    checked('bind', calls.bind(this.fd, address, address.length));
  }

  send(bytes: Uint8Array): void {
    checked('send', calls.send(this.fd, bytes, bytes.length, 0));
  }

  /** Non-blocking. Returns whether the kernel took the packet. */
  trySendTo(bytes: Uint8Array, address: Uint8Array): boolean {
    return calls.sendto(this.fd, bytes, bytes.length, MSG_DONTWAIT, address, address.length) >= 0;
  }

  /** Non-blocking. Returns the number of bytes received, or 0 if none are available. */
  receive(into: Uint8Array): number {
    const length = calls.recv(this.fd, into, into.length, MSG_DONTWAIT);
    if (length >= 0) return length;
    if (koffi.errno() === EAGAIN) return 0;
    throw errnoError('recv');
  }

  /** Maps the socket's ring buffer into this process's memory. */
  map(length: number): ArrayBuffer {
    const pointer: unknown = mmap(null, length, READ_AND_WRITE, MAP_SHARED, this.fd, 0);
    if (koffi.address(pointer) === 0xffff_ffff_ffff_ffffn) throw errnoError('mmap');
    this.#mapping = [pointer, length];
    return koffi.view(pointer, length);
  }

  /** For a socket that was never polled. The mapped memory must not be accessed afterwards. */
  close(): void {
    if (this.#mapping !== null) munmap(...this.#mapping);
    closeSync(this.fd);
  }

  /** Calls `listener` whenever there is something to read; null stops that. */
  onReadable(listener: (() => void) | null): void {
    if (listener === null) this.#poll?.stop();
    else if (this.#poll === null) this.#poll = koffi.node.poll(this.fd, { readable: true }, listener);
    else this.#poll.start({ readable: true }, listener);
  }
}

/** Returns the memory address of `bytes`, for C structs that contain pointers. */
export const addressOf = (bytes: Uint8Array): bigint => koffi.address(bytes);
