/** Runs the command line in this process: under Node from a clone or npm, under Electron in a packaged app. */
import manifest from '../../../../package.json' with { type: 'json' };
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import { homeFolder } from '../../shared/home.ts';
import { localClient } from '../../shared/command-line/panel-client.ts';
import { runProcess } from './process-ports.ts';
import type { PanelOptions } from '../panel/panel.ts';

/** How to start node processes (`launcher`) and the fault watchdog when running under Electron. */
type Program = Required<Pick<PanelOptions, 'launcher' | 'watchdog'>>;

/** Runs the command in `process.argv` and exits with its exit code. Only Electron passes `program`. */
export function runCommands(rendererFolder: string, program?: Program): Promise<never> {
  // Hide libraries' deprecation warnings, which command-line users cannot act on.
  process.noDeprecation = true;
  const home = homeFolder(process.env, process.platform);
  return runProcess({
    home,
    version: manifest.version,
    rendererFolder,
    // True if stdin cannot be read. On Windows, Electron replaces stdin with an empty stream that has no file
    // descriptor.
    get isInputCutOff() {
      return !('fd' in process.stdin);
    },
    // Loaded lazily: `--help` and `ps` need neither an engine nor the database.
    openPanel: async (folder = home) =>
      (await import('../panel/panel.ts')).createPanel({ home: folder, host: 'web', ...program }),
    doctor: async function* (kubernetes) {
      if (kubernetes !== undefined)
        return yield* (await import('../panel/panel.ts')).runKubernetesDoctor(home, kubernetes);
      yield* program === undefined ? (await import('../panel/panel.ts')).runDoctor(home) : runDoctorWith(program, home);
    },
    exportCluster: async (request) => (await import('../panel/panel.ts')).exportNewCluster(home, request),
    courseLog: async function* () {
      yield* (await import('../panel/panel.ts')).readOldCourseLog(home);
    },
    clean: async (options) => (await import('../panel/clean-everything.ts')).cleanEverything(home, options),
  });
}

/**
 * Runs the checks of `orrery doctor` in a temporary panel. The panel is needed because one check starts a test node
 * with `program`'s launcher.
 */
async function* runDoctorWith(program: Program, home: string): AsyncGenerator<MachineCheck> {
  const panel = await (await import('../panel/panel.ts')).createPanel({ home, host: 'web', ...program });
  try {
    yield* localClient(panel.handlers).stream('host.doctor', undefined, new AbortController().signal);
  } finally {
    await panel.close('leave');
  }
}
