// A reporter for both Vitest and Playwright that prints how far a run is. The runner shows only these lines while a
// stage runs. It also saves the duration of each Vitest file, which the JSON report gives without its hooks.
import { writeFileSync } from 'node:fs';

const INTERVAL_MS = 10_000;
export const PROGRESS_PREFIX = 'progress: ';

export default class ProgressReporter {
  #done = 0;
  #total = 0;
  #unit = '';
  #printedAtMs = performance.now();

  // Vitest
  onTestRunStart(files) {
    [this.#total, this.#unit] = [files.length, 'files'];
  }
  onTestRunEnd(modules) {
    const durations = modules.map((one) => ({ file: one.relativeModuleId, seconds: one.diagnostic().duration / 1000 }));
    writeFileSync(process.env.ORRERY_TEST_DURATIONS, JSON.stringify(durations));
  }
  onTestModuleEnd() {
    this.#advance();
  }

  // Playwright
  onBegin(_config, suite) {
    [this.#total, this.#unit] = [suite.allTests().length, 'tests'];
  }
  onTestEnd() {
    this.#advance();
  }

  #advance() {
    this.#done += 1;
    if (performance.now() - this.#printedAtMs < INTERVAL_MS) return;
    this.#printedAtMs = performance.now();
    process.stdout.write(`${PROGRESS_PREFIX}${this.#done} of ${this.#total} ${this.#unit}\n`);
  }
}
