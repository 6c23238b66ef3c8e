/**
 * Polls the kernel's ring buffer of captured packets, and adapts the sampling rate to the packet rate. Time is divided
 * into windows of `SPAN_MS`, and packets are captured in one of every `sample.oneIn` windows.
 */
import type { CaptureScope } from './packet-filter.ts';
import { PacketRing } from './packet-ring.ts';
import { Packet } from './packet.ts';
import { EVERYTHING, isCaptureWindow, nextSample, PACKETS_PER_S_MAX, SPAN_MS, type SamplingState } from './sampling.ts';

/** After the ring buffer overflows, long packets are truncated on all ports for this long, to save space in it. */
const OVERFLOW_COOLDOWN_MS = 10_000;

export class PacketReader {
  sample: SamplingState = EVERYTHING;
  /** Called when capture resumes after a sampling gap. */
  onSample: () => void = () => undefined;
  /** Called before and after each read of the ring buffer. */
  beforeRead: () => void = () => undefined;
  afterRead: (startedAtMs: number) => void = () => undefined;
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

  /**
   * Starts polling. Wake-ups are an idle tap's main cost, and polling keeps them rare. No accuracy is lost, because
   * packets carry kernel timestamps.
   * @param onPacket receives a reused packet object and its sampling weight
   * @param readsPerWindow reads per sampling window; use more than 1 to see short connections while they are open
   */
  constructor(scope: CaptureScope, onPacket: (packet: Packet, weight: number) => void, readsPerWindow = 1) {
    this.#ring = new PacketRing(scope);
    const packet = new Packet();
    const visit = () => onPacket(packet, this.sample.oneIn);
    const everyMs = SPAN_MS / readsPerWindow;
    const scheduleRead = (): void => {
      const sinceMs = Date.now() % everyMs;
      // Read at the next multiple of `everyMs` on the wall clock. If the timer fired slightly early, skip that
      // multiple, because it was just read.
      setTimeout(read, everyMs - sinceMs + (sinceMs > everyMs * 0.9 ? everyMs : 0));
    };
    let reads = 0;
    const read = (): void => {
      const startedAtMs = Date.now();
      this.beforeRead();
      this.#packets += this.#ring.read(packet, visit);
      this.afterRead(startedAtMs);
      this.#updateSnapLength(this.wholePorts());
      reads += 1;
      if (reads % readsPerWindow === 0) this.#advanceWindow();
      scheduleRead();
    };
    scheduleRead();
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
