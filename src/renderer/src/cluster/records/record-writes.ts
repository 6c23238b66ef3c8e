/** Deletes and restores records, and adds examples. All are conditional writes, so none overwrites a concurrent change. */
import { OrreryError, ReportedError } from '#protocol/errors.ts';
import type { RecordContent } from '#contract/inputs.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { getClient } from '../../shared/bridge.ts';
import { deleteWithUndo } from '../../shared/undo.ts';
import { t } from '../messages/i18n.ts';

export function deleteRecord(key: string): Promise<boolean> {
  const remove = async () => {
    const content = await readAndDelete(key);
    return () => restoreRecord(content);
  };
  return deleteWithUndo({ name: key, isInCluster: true, remove });
}

/** Returns the deleted content. Rejects if the record changed after it was read, or may still exist. */
async function readAndDelete(key: string): Promise<RecordContent> {
  const read = () => getClient().call('records.read', { key });
  const content = await read();
  if (content === null) throw new OrreryError('not-found', { what: `Record ${key}` });
  const response = await getClient().call('records.delete', { key, ifVersion: content.version });
  // A deletion whose response was lost needs its undo too.
  if (response.outcome === 'ok' || (response.outcome === 'unknown' && (await read()) === null)) return content;
  throw responseError(response);
}

/** Rejects if the key has been written since the deletion. */
async function restoreRecord({ key, valueBase64, contentType }: RecordContent): Promise<void> {
  const write = { key, value: valueBase64, encoding: 'base64', contentType, ifVersion: 'absent' } as const;
  const response = await getClient().call('records.put', write);
  if (response.code === 'precondition-failed')
    throw new OrreryError('conflict', { reason: t('record.not-restored', { key }) });
  if (response.outcome !== 'ok') throw responseError(response);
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
  const failed = (await Promise.all(writes)).find(({ outcome }) => outcome !== 'ok');
  if (failed !== undefined) throw responseError(failed);
}

const responseError = ({ answer, code = 'internal' }: UserRequest): OrreryError => new ReportedError(code, answer);
