/**
 * Hang guards for all tests. They are not a measure of speed: each is far above what a busy machine needs, and no test
 * sets a shorter one.
 */

/** Timeout for one awaited condition: `expect.poll`, a locator, a `waitFor`. */
export const WAIT_TIMEOUT_MS = 120_000;
/**
 * Options of a poll that starts a program, such as `docker`, and waits for a state that lasts. At the default interval
 * of 50 ms, it would keep a core busy.
 */
export const PROGRAM_POLL = { timeout: WAIT_TIMEOUT_MS, interval: 700 };
/** Timeout for one test or hook. */
export const TEST_TIMEOUT_MS = 600_000;
/** For a test that installs and builds Orrery, or makes several runs, while other stages keep both cores busy. */
export const LONG_TEST_TIMEOUT_MS = 2 * TEST_TIMEOUT_MS;
/**
 * Duration of a task that must still be running at the test's next step. Kept this short because tests wait for it to
 * finish.
 */
export const LONG_TASK_MS = 15_000;
/** Timeout for one stage of the test runner. */
export const STAGE_TIMEOUT_MS = 3_600_000;
