/** Conditions under which a project may run. None of them is a defect, or removes one. */
import type { ProjectModel, ServiceModel } from './model.testing.ts';

type Condition = (model: ProjectModel) => ProjectModel;

const withApi =
  (changes: ServiceModel): Condition =>
  (model) => ({ ...model, services: { ...model.services, api: { ...model.services['api'], ...changes } } });

export const MIGRATIONS_MS = 12_000;

/** As recorded for a Rails application at a load of 30 on two cores, whose latency fell from 6.6 s to 2 s within 40 s. */
export const overloaded: Condition = (model) => ({
  ...withApi({ migratesMs: MIGRATIONS_MS })(model),
  overload: { slowdown: 8, coldMs: 6_500, warmsUpMs: 60_000, addressLagMs: 1_500 },
});

export const flaky: Condition = withApi({ failsEvery: 25 });
