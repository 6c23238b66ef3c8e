/**
 * Turns the states of one place's marked rows into their changes. A field of text is recorded only if it is named like
 * a state or has changed like one, so that no constant of the user's request reaches a recording. Pure.
 */
import { isMilestone, isStateName, NULL, type RowState } from '#protocol/row-state.ts';
import type { FoundMarks } from '#protocol/store-reading.ts';
import type { EventOf } from './events.ts';

type Changes = Required<Pick<EventOf<'counted'>['marks'][number], 'states' | 'transitions'>>;

const stateFieldsOf = (row: RowState): RowState =>
  Object.fromEntries(Object.entries(row).filter(([field]) => isStateName(field)));

export class StateRecorder {
  readonly #fields = new Set<string>();
  readonly #transitions = new Set<string>();
  /** By serial number: the rows as they were last read, and as JSON what was recorded of them. */
  #rows = new Map<number, RowState[]>();
  readonly #recorded = new Map<number, string>();

  record(groups: FoundMarks['states'] = []): Partial<Changes> {
    const before = this.#rows;
    this.#rows = new Map();
    for (const { state, serials } of groups) {
      for (const [field, label] of Object.entries(state))
        if (isStateName(field) || isMilestone(label) || label === 'false') this.#fields.add(field);
      for (const serial of serials) this.#rows.set(serial, [...(this.#rows.get(serial) ?? []), state]);
    }
    const transitions = [...this.#rows]
      .toSorted(([a], [b]) => a - b)
      .flatMap(([serial, rows]) => this.#newTransitions(serial, before.get(serial) ?? [], rows));
    const states = this.#fields.size === 0 ? [] : this.#changedStates(groups.map(({ state }) => state));
    return { ...(states.length > 0 && { states }), ...(transitions.length > 0 && { transitions }) };
  }

  #newTransitions(serial: number, before: readonly RowState[], now: readonly RowState[]): Changes['transitions'] {
    if (before.length !== now.length) return [];
    const [stateBefore, stateNow] = [before, now].map((rows) => JSON.stringify(rows.map(stateFieldsOf)));
    const beside = now.length === 1 && stateBefore === stateNow ? stateFieldsOf(now[0] ?? {}) : {};
    return [...new Set([...before, ...now].flatMap((row) => Object.keys(row)))].flatMap((field) => {
      const [old = [], fresh = []] = [before, now].map((rows) => rows.map((row) => row[field] ?? NULL));
      const from = old.find((label) => !fresh.includes(label));
      const to = fresh.find((label) => !old.includes(label));
      if (from === undefined || to === undefined) return [];
      const key = JSON.stringify([field, from, to, beside]);
      if (this.#transitions.has(key)) return [];
      this.#transitions.add(key);
      this.#fields.add(field);
      return { field, from, to, serial, ...(Object.keys(beside).length > 0 && { beside }) };
    });
  }

  #changedStates(states: readonly RowState[]): Changes['states'] {
    const fields = [...this.#fields];
    const texts = new Map(states.map((state) => [state, JSON.stringify(state, fields)]));
    const changed = [...this.#rows]
      .map(([serial, rows]) => ({
        serial,
        json: `[${rows
          .map((row) => texts.get(row) ?? '')
          .toSorted()
          .join(',')}]`,
      }))
      .filter(({ serial, json }) => this.#recorded.get(serial) !== json);
    for (const { serial, json } of changed) this.#recorded.set(serial, json);
    return [...Map.groupBy(changed, ({ json }) => json)].map(([json, group]) => ({
      rows: JSON.parse(json) as RowState[],
      serials: group.map(({ serial }) => serial),
    }));
  }
}
