/** Deletes and restores records, and adds examples. All are conditional writes, so none overwrites a concurrent change. */
import { OrreryError } from '#protocol/errors.ts';
import type { RecordContent } from '#contract/inputs.ts';
import { getClient } from '../../shared/bridge.ts';
import { requestsStore } from '../../shared/stores/requests-store.ts';

/** Makes the record lists reload. Call it after a write or deletion. */
export function recordsChanged(): void {
  requestsStore.setState((state) => ({ recordsVersion: state.recordsVersion + 1 }));
}

/**
 * Deletes a record and returns its content, for undo. Rejects if the record changed after it was read, or if the store
 * does not confirm the deletion.
 */
export async function deleteRecord(key: string): Promise<RecordContent> {
  const client = getClient();
  const content = await client.call('records.read', { key });
  if (content === null) throw new OrreryError('not-found', { what: `Record ${key}` });
  const response = await client.call('records.delete', { key, ifVersion: content.version });
  recordsChanged();
  if (response.outcome !== 'ok') throw responseError(response);
  return content;
}

/**
 * Writes a deleted record back and resolves to its new version. Rejects if the key has been written since the deletion.
 */
export async function restoreRecord({ key, valueBase64, contentType }: RecordContent): Promise<string> {
  const write = { key, value: valueBase64, encoding: 'base64', contentType, ifVersion: 'absent' } as const;
  const response = await getClient().call('records.put', write);
  recordsChanged();
  if (response.outcome !== 'ok') throw responseError(response);
  return response.answer;
}

/** Each planet's distance from the sun in astronomical units, and its year in days. */
const PLANETS = {
  mercury: [0.39, 88],
  venus: [0.72, 225],
  earth: [1, 365],
  mars: [1.52, 687],
  jupiter: [5.2, 4_333],
  saturn: [9.54, 10_759],
  uranus: [19.19, 30_687],
  neptune: [30.07, 60_190],
};

export async function addExampleRecords(): Promise<void> {
  const writes = Object.entries(PLANETS).map(([name, [distanceAu, yearDays]]) =>
    getClient().call('records.put', {
      key: `planets/${name}`,
      value: JSON.stringify({ distanceAu, yearDays }),
      contentType: 'application/json',
      ifVersion: 'absent',
    }),
  );
  const failed = (await Promise.all(writes).finally(recordsChanged)).find(({ outcome }) => outcome !== 'ok');
  if (failed !== undefined) throw responseError(failed);
}

/** Converts a failed response to an error, keeping its message. */
function responseError({ answer, outcome }: { answer: string; outcome: string }): OrreryError {
  const error = new OrreryError(outcome === 'unknown' ? 'outcome-unknown' : 'conflict', { reason: answer });
  error.message = answer;
  return error;
}
