/**
 * Reads the kernel's ring buffer of captured packets, and adapts the sampling rate to the packet rate. Time is divided
 * into windows of `SPAN_MS`, and packets are captured in one of every `sample.oneIn` windows.
 */
import type { CaptureScope } from './packet-filter.ts';
import { PacketRing } from './packet-ring.ts';
import { Packet } from './packet.ts';
import { EVERYTHING, isCaptureWindow, nextSample, PACKETS_PER_S_MAX, SPAN_MS, type SamplingState } from './sampling.ts';

/** After the ring buffer overflows, long packets are truncated on all ports for this long, to save space in it. */
const OVERFLOW_COOLDOWN_MS = 10_000;
/** Packets in one window from which the tap counts as busy, and the cost of a wake-up in packets. */
const BUSY_PACKETS = 200;
const WAKE_UP_PACKETS = 50;

export class PacketReader {
  sample: SamplingState = EVERYTHING;
  /** Called when capture resumes after a sampling gap. */
  onSample: () => void = () => undefined;
  /** Called before each read of the ring buffer. */
  beforeRead: () => void = () => undefined;
  /** Server ports whose packets must be captured in full. */
  wholePorts: () => readonly number[] = () => [];
  readonly #ring: PacketRing;
  #packetsPerSMax: number = PACKETS_PER_S_MAX.normal;
  #packets = 0;
  /** The ports that are currently captured in full. */
  #applied: readonly number[] = [];
  #missed = 0;
  #truncateUntilMs = 0;
  #capturingSinceMs = performance.now();
  readonly #packet = new Packet();
  readonly #visit: () => void;
  readonly #readsPerWindow: number;

  /**
   * Wake-ups are a tap's main cost. A quiet tap therefore sleeps until the kernel hands over packets, and a busy one
   * reads on a timer. No accuracy is lost, because packets carry kernel timestamps.
   * @param onPacket receives a reused packet object and its sampling weight
   * @param readsPerWindow reads per sampling window; use more than 1 to see short connections while they are open
   */
  constructor(scope: CaptureScope, onPacket: (packet: Packet, weight: number) => void, readsPerWindow = 1) {
    this.#ring = new PacketRing(scope);
    this.#visit = () => onPacket(this.#packet, this.sample.oneIn);
    this.#readsPerWindow = readsPerWindow;
    this.#sleep();
  }

  /** Reads the packets that are ready, and returns their number. */
  read(): number {
    this.beforeRead();
    const packets = this.#ring.read(this.#packet, this.#visit);
    this.#packets += packets;
    this.#updateSnapLength(this.wholePorts());
    return packets;
  }

  #sleep(): void {
    let [windowStartMs, packets] = [0, 0];
    this.#ring.onReadable(() => {
      const nowMs = performance.now();
      if (nowMs - windowStartMs > SPAN_MS) [windowStartMs, packets] = [nowMs, 0];
      // A wake-up counts too: a few long packets fill a block.
      packets += this.read() + WAKE_UP_PACKETS;
      if (packets < BUSY_PACKETS) return;
      this.#ring.onReadable(null);
      this.#setSampling(EVERYTHING);
      this.#scheduleRead(1);
    });
  }

  #scheduleRead(count: number): void {
    const everyMs = SPAN_MS / this.#readsPerWindow;
    const sinceMs = Date.now() % everyMs;
    const read = (): void => {
      this.read();
      const endsWindow = count % this.#readsPerWindow === 0;
      const isQuiet = endsWindow && count > this.#readsPerWindow && this.#packets === 0 && this.sample.oneIn === 1;
      if (isQuiet) return this.#sleep();
      if (endsWindow) this.#advanceWindow();
      this.#scheduleRead(count + 1);
    };
    // Read at the next multiple of `everyMs` on the wall clock. If the timer fired slightly early, skip that multiple,
    // because it was just read.
    setTimeout(read, everyMs - sinceMs + (sinceMs > everyMs * 0.9 ? everyMs : 0));
  }

  /** Raises the packet rate limit while request logging is on, and restores it afterwards. */
  follow(isOn: boolean): void {
    this.#packetsPerSMax = PACKETS_PER_S_MAX[isOn ? 'logging' : 'normal'];
    if (isOn) this.#setSampling(EVERYTHING);
  }

  /** Returns and resets the number of packets lost to ring overflow. */
  takeMissed(): number {
    const missed = this.#missed;
    this.#missed = 0;
    return missed;
  }

  /**
   * Sets the ports whose packets are captured in full. After the ring buffer overflows, no port is captured in full for
   * `OVERFLOW_COOLDOWN_MS`. Otherwise bulk transfers would fill the buffer and leave no room for other packets.
   */
  #updateSnapLength(desired: readonly number[]): void {
    const nowMs = performance.now();
    const missed = this.#ring.takeMissed();
    this.#missed += missed;
    if (missed > 0) this.#truncateUntilMs = nowMs + OVERFLOW_COOLDOWN_MS;
    const ports = nowMs < this.#truncateUntilMs ? [] : desired;
    if (ports.length === this.#applied.length && ports.every((port, index) => port === this.#applied[index])) return;
    this.#applied = ports;
    if (isCaptureWindow(this.sample)) this.#ring.setCapture(true, ports);
  }

  #advanceWindow(): void {
    const packetsPerS = (this.#packets * 1_000) / (performance.now() - this.#capturingSinceMs);
    this.#setSampling(nextSample(this.sample, packetsPerS / this.#packetsPerSMax, Date.now()));
  }

  #setSampling(sample: SamplingState): void {
    const before = this.sample;
    this.sample = sample;
    if (isCaptureWindow(sample)) {
      this.#packets = 0;
      this.#capturingSinceMs = performance.now();
    }
    if (isCaptureWindow(before) === isCaptureWindow(sample)) return;
    this.#ring.setCapture(isCaptureWindow(sample), this.#applied);
    if (isCaptureWindow(sample)) this.onSample();
  }
}
