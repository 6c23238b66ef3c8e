/**
 * `tenant` and `priority` are task labels that do not affect scheduling. Responses point this out, in case a client
 * expects an effect.
 */
import type { HttpResponse, Route } from '../../kit/http/http-types.ts';
import { DEFAULT_TENANT, type TenantView } from '../../../shared/protocol/tasks.ts';
import type { MasterService } from '../service/master-service.ts';
import type { RowView } from '../decisions/core-types.ts';
import { isDemo } from '../queue/task-row.ts';

const NO_EFFECT_HEADER = 'Orrery-No-Effect';

/** Adds the names of labels that have no effect to a response, as a header and as `no_effect` in the JSON body. */
export function noteNoEffect(response: HttpResponse, names: readonly string[]): HttpResponse {
  if (names.length === 0) return response;
  const headers = { ...response.headers, [NO_EFFECT_HEADER]: names.join(', ') };
  return { ...response, headers, ...(response.json !== undefined && { json: { ...response.json, no_effect: names } }) };
}

/** Returns which of the labels `priority` and `tenant` are set on at least one of the tasks. */
export function labelsOf(tasks: readonly Pick<RowView, 'tenant' | 'priority'>[]): string[] {
  return (['priority', 'tenant'] as const).filter((name) => tasks.some((task) => task[name] !== undefined));
}

export function tenantRoutes(service: MasterService): Route[] {
  return [
    {
      method: 'GET',
      path: '/tenants',
      summary: 'The known tasks, counted by their label `tenant`',
      handle: async () => ({ status: 200, json: await service.read((rows) => tenantViews(rows.values())) }),
    },
  ];
}

const COUNTER_BY_STATE = { READY: 'waiting', LEASED: 'in_flight', DONE: 'done', DEAD: 'failed' } as const;

function tenantViews(rows: Iterable<RowView>): TenantView[] {
  const views = new Map<string, TenantView>();
  for (const row of rows) {
    if (isDemo(row)) continue;
    const { tenant = DEFAULT_TENANT, state } = row;
    const view = views.get(tenant) ?? { tenant, waiting: 0, in_flight: 0, done: 0, failed: 0 };
    view[COUNTER_BY_STATE[state]] += 1;
    views.set(tenant, view);
  }
  return [...views.values()];
}
