// What `npm test`, the gate and `npm run test:full` run, on two cores. A stage names projects of Vitest or Playwright,
// and may select their tests by tags. A suite is a list of phases for `runStages`.
import { staticStages, unitStage } from './check.mjs';
import { PODMAN_SOCKET, REQUIREMENTS } from './requirements.mjs';

/** Verdicts are inconclusive on an overloaded machine, so what only computes runs beside them at a lower priority. */
const inBackground = (stage) => ({ ...stage, isBackground: true });

const processes = { name: 'process', vitest: ['process'], workers: 3 };
const quickProcesses = { ...processes, anyOf: ['quick'] };
const docker = { name: 'docker', vitest: ['docker'], workers: 3, needs: ['docker'] };
const onContainerd = {
  ...docker,
  name: 'containerd',
  folder: 'src/main/compose/sandbox/copy',
  noneOf: ['second-engine'],
  needs: ['docker', 'second-engine'],
  wrapper: ['sh', 'scripts/test/containerd-engine.sh'],
};
const live = { name: 'resilience', vitest: ['gate'], workers: 2, needs: ['docker'] };
const podman = { name: 'podman', vitest: ['podman'], needs: ['podman'], env: { ORRERY_TEST_PODMAN: PODMAN_SOCKET } };
const kubernetes = { name: 'kubernetes', vitest: ['kubernetes'], workers: 3, needs: ['docker', 'kubernetes'] };

/** Nodes start much faster as processes than as containers. */
const onProcesses = { playwright: ['web'], needs: ['chromium'], env: { ORRERY_JOURNEY_ENGINE: 'process' } };
const onDocker = {
  name: 'e2e-docker',
  playwright: ['web', 'electron-stub'],
  needs: ['chromium', 'docker'],
  env: { ORRERY_JOURNEY_ENGINE: 'docker' },
};

/** Follows the test of the .deb, because both write to `dist`. */
const installed = { ...onDocker, name: 'installed', playwright: ['installed'] };

const NEVER_RUN = [
  'several Docker hosts, which run nightly (npx vitest run --project hosts)',
  'the real Electron, which needs a display (npm run e2e:electron)',
];

export const SUITES = {
  quick: {
    needs: ['docker', 'chromium'],
    phases: [[[{ ...unitStage, workers: 2, noneOf: ['slow'] }], [{ ...onDocker, anyOf: ['quick'] }, quickProcesses]]],
    notRun: ['static checks, simulations and resilience tests (npm test -- --gate)'],
  },
  gate: {
    needs: ['docker', 'chromium', 'curl', 'jq', 'postgres', 'redis', 'mysql', 'mongodb'],
    phases: [
      [
        // The window has a resilience test too, so these stages take turns.
        [{ ...onDocker, anyOf: ['quick', 'gate'] }, live],
        [...staticStages, quickProcesses].map(inBackground),
        [inBackground({ ...unitStage, workers: 2 })],
      ],
    ],
    notRun: ['most tests on processes and containers (npm run test:full)'],
  },
  full: {
    needs: Object.keys(REQUIREMENTS),
    phases: [
      [
        [{ ...live, vitest: ['gate', 'resilience'], workers: 5 }],
        [{ ...onDocker, name: 'e2e-verdicts', anyOf: ['resilience'] }, podman],
        [...staticStages, { ...unitStage, workers: 1, env: { ORRERY_GENERATED_APPLICATIONS: '2000' } }].map(
          inBackground,
        ),
      ],
      [
        // Both have a test of the ports that the courses prescribe, so they take turns.
        [{ ...onProcesses, name: 'e2e', noneOf: ['alone'] }, processes, installed, onContainerd],
        [
          docker,
          { ...onDocker, anyOf: ['docker', 'quick'], noneOf: ['resilience'] },
          { ...onProcesses, name: 'e2e-desktop', playwright: ['electron-stub'] },
        ],
      ],
      // On an overloaded machine, a load generator lags, a window for every page runs into its time limit, and pods
      // do not become ready in time.
      [
        [
          { name: 'alone', vitest: ['alone'], workers: 1 },
          { ...onProcesses, name: 'e2e-alone', anyOf: ['alone'] },
          kubernetes,
        ],
      ],
    ],
    notRun: NEVER_RUN,
  },
};
