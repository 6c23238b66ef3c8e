/**
 * Starts the longest test files first, so that no stage ends with one worker busy. Vitest would go by the durations of the
 * previous run, in which `npm test` skipped these tests.
 */
import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** By project, the first part of each file's name. The summary of a full run lists the slowest files of each stage. */
const LONGEST: Record<string, string[]> = {
  unit: ['runner', 'conditions', 'properties', 'recovery', 'compute-scenario', 'elastic', 'recordings'],
  process: [
    'fresh-clone',
    'install',
    'mongodb-tracker',
    'older-data',
    'hot-reload',
    'faults',
    'deb',
    'run-scenario',
    'elastic',
    'mid-scale',
  ],
  docker: [
    'copy',
    'sentinel',
    'older-volumes',
    'stores',
    'etcd',
    'projects',
    'postgres',
    'replication',
    'mysql-tracker',
    'copy-build',
    'orphaned-project',
    'docker-engine',
    'faults',
    'tap',
  ],
  resilience: [
    'interruptions',
    'studio',
    'mill',
    'real-apps-wordpress',
    'market-defects',
    'market-fixed',
    'kiosk',
    'library',
    'harbour',
    'real-apps-celery',
    'ferry',
    'ways-to-run',
    'desktop',
    'tower',
    'club',
    'office',
    'late-job',
    'copies',
  ],
};

function rankOf({ moduleId, project }: TestSpecification): number {
  const names = LONGEST[project.name] ?? [];
  const index = names.findIndex((name) => path.basename(moduleId).startsWith(`${name}.`));
  return index < 0 ? 0 : index - names.length;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
