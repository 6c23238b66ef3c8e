// The stages of each tier, and which of them run in parallel. The plan is made for two cores.
import { staticStages, unitStage } from './check.mjs';
import { PODMAN_SOCKET } from './requirements.mjs';

const processes = { name: 'process', vitest: 'process', workers: 3 };
const alone = { name: 'alone', vitest: 'alone', workers: 1 };
const docker = { name: 'docker', vitest: 'docker', workers: 3, needs: ['docker'] };
const resilience = { name: 'resilience', vitest: 'resilience', workers: 5, needs: ['docker'] };
const podman = { name: 'podman', vitest: 'podman', needs: ['podman'], env: { ORRERY_TEST_PODMAN: PODMAN_SOCKET } };
const kubernetes = { name: 'kubernetes', vitest: 'kubernetes', workers: 3, needs: ['docker', 'kubernetes'] };

/** End-to-end tests without the tag `@docker` run their nodes as processes, which start much faster. */
const onProcesses = { needs: ['chromium'], env: { ORRERY_JOURNEY_ENGINE: 'process' } };
const browser = { name: 'e2e', playwright: ['web'], excluded: ['alone'], ...onProcesses };
const browserAlone = { ...browser, name: 'e2e-alone', required: ['alone'], excluded: [] };
const desktop = { name: 'e2e-desktop', playwright: ['electron-stub'], ...onProcesses };
const browserOnDocker = {
  name: 'e2e-docker',
  playwright: ['web', 'electron-stub'],
  required: ['docker'],
  excluded: ['resilience'],
  needs: ['chromium', 'docker'],
  env: { ORRERY_JOURNEY_ENGINE: 'docker' },
};
const resilienceEndToEnd = { ...browserOnDocker, name: 'e2e-verdicts', required: ['resilience'], excluded: [] };

const inBackground = (stage) => ({ ...stage, isBackground: true });

const QUICK = [
  [
    [{ ...unitStage, workers: 2 }, processes],
    [browserOnDocker, browser, docker],
  ],
];
const ALL = [
  // Verdicts are inconclusive on an overloaded machine, so what only computes runs at a lower priority.
  [[resilience], [resilienceEndToEnd, podman], staticStages.map(inBackground)],
  // An open window draws for as long as its test lasts. Beside the resilience tests, that is twice as long.
  [[browser, desktop, browserOnDocker], [processes, docker], [inBackground({ ...unitStage, workers: 1 })]],
  // On an overloaded machine, a cluster misses its latency limits, a window for every page runs into its time limit,
  // and pods do not become ready in time.
  [[alone, browserAlone, kubernetes]],
];

/** What a run of each tier does not cover, for its summary. */
const OUTSIDE_ALL_TIERS = [
  'several Docker hosts, which run nightly (npx vitest run --project hosts)',
  'the real Electron, which needs a display (npm run e2e:electron)',
];
export const NOT_RUN = {
  quick: ['static checks and slow tests (npm run test:full)'],
  rest: OUTSIDE_ALL_TIERS,
  full: OUTSIDE_ALL_TIERS,
};

/** The phases for `runStages`. `missing`: requirements that this machine lacks. */
export function phasesOf(tier, missing) {
  const inQuick = new Set(QUICK.flat(2).map(({ name }) => name));
  // A stage that `npm test` does not start belongs to the rest as a whole, whatever the tags of its tests.
  const configure = (stage) => ({ ...stage, missing, tier: inQuick.has(stage.name) ? tier : 'full' });
  return (tier === 'quick' ? QUICK : ALL).map((tracks) => tracks.map((stages) => stages.map(configure)));
}
