import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { REQUIREMENTS } from './scripts/test/requirements.mjs';
import { TEST_TIMEOUT_MS, WAIT_TIMEOUT_MS } from './scripts/test/timeouts.ts';
import { icons } from './src/icons-plugin.ts';

type ProjectOptions = NonNullable<TestProjectInlineConfiguration['test']>;

const timeouts = {
  testTimeout: TEST_TIMEOUT_MS,
  hookTimeout: TEST_TIMEOUT_MS,
  expect: { poll: { timeout: WAIT_TIMEOUT_MS } },
};
/** Sharing modules between files halves the run time; a larger young generation saves another tenth. */
const sharedModules = { isolate: false, execArgv: ['--max-semi-space-size=64'] };
/** Node runs TypeScript itself, which is faster than Vite's module runner. `vi.mock` does not work this way. */
const native = { experimental: { viteModuleRunner: false, nodeLoader: false } };

const GLOBAL_SETUP = ['scripts/test/test-setup.ts', 'containers/programs.testing.ts'];

/** The tests in files named `*.<name>.test.ts`. */
function integration(name: string, options: ProjectOptions = {}): TestProjectInlineConfiguration {
  return {
    test: {
      name,
      ...timeouts,
      ...native,
      include: [`**/*.${name}.test.ts`],
      exclude: ['**/node_modules/**'],
      globalSetup: GLOBAL_SETUP,
      setupFiles: ['scripts/test/own-ports.ts'],
      ...options,
    },
  };
}

const unit = {
  ...timeouts,
  ...sharedModules,
  globalSetup: ['scripts/test/test-setup.ts'],
  setupFiles: ['scripts/test/own-ports.ts', 'scripts/test/seed-properties.ts'],
};

export default defineConfig({
  test: {
    // scripts/test/suites.mjs selects tests by these tags.
    tags: [
      ...Object.entries(REQUIREMENTS).map(([name, { remedy }]) => ({ name, description: remedy })),
      { name: 'slow', description: 'a unit test that `npm test` leaves to the gate' },
      { name: 'quick', description: 'a process test that `npm test` runs' },
    ],
    projects: [
      {
        test: {
          name: 'unit',
          ...unit,
          ...native,
          include: ['{bench,containers,scripts,src}/**/*.test.ts'],
          exclude: [
            '**/*.{alone,docker,gate,hosts,kubernetes,podman,process,resilience}.test.ts',
            'src/renderer/**',
            '**/node_modules/**',
          ],
        },
      },
      // The window needs Vite for its JSX and its icons.
      { plugins: [icons()], test: { name: 'unit-window', ...unit, include: ['src/renderer/**/*.test.{ts,tsx}'] } },
      integration('process', sharedModules),
      integration('alone'),
      integration('docker', sharedModules),
      integration('podman', { globalSetup: ['scripts/test/test-setup.ts'] }),
      // The resilience tests that every change must pass.
      integration('gate'),
      integration('resilience'),
      integration('hosts'),
      integration('kubernetes', {
        globalSetup: [...GLOBAL_SETUP, 'src/main/cluster/kubernetes/test-cluster.testing.ts'],
      }),
    ],
  },
});
