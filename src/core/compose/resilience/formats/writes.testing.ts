/** For tests: the recording and the report of a small application with chosen defects. */
import { at, call, inserted, Notes, updated } from '../experiments/experiments.testing.ts';
import { message } from '../message.ts';
import { replay } from '../result/build-report.ts';
import type { ResilienceReport } from '../result/report.ts';

export type Defects = {
  losesFeed?: boolean;
  hasFeed?: boolean;
  keepsName?: boolean;
  isFlaky?: boolean;
  only?: number;
  namesLast?: boolean;
};
export const REQUESTS = ['POST web:80/issues', 'POST web:80/comments', 'PATCH web:80/user', 'POST web:80/repos'];

/** Three writes add a row to `feed`, and the fourth cannot be repeated. */
export function notesOf({ losesFeed, hasFeed = true, keepsName, isFlaky, only, namesLast }: Defects = {}): Notes {
  const notes = new Notes(
    REQUESTS.map((request) => ({ request, appended: ['db: feed'] })),
    { faults: ['cut'] },
  );
  const own = [
    inserted('issues', { id: 1 }),
    inserted('comments', { id: 1 }),
    updated('users', { id: 1, name: 'Ada' }, { name: 'Grace' }),
  ];
  for (const [write, row] of own.entries()) {
    if (only !== undefined && only !== write) {
      notes.record({ type: 'write-untested', atMs: 0, write, reason: message('resilience.write.untested.excluded') });
      continue;
    }
    const feed = hasFeed ? [inserted('feed', { id: 1 })] : [];
    const rows = [...(keepsName && write === 2 ? [] : [row]), ...(losesFeed && write < 2 ? [] : feed)];
    const cut = { write, sent: [write], action: at('cut-before', call('INSERT feed')) };
    notes.learn(write, { rows: [row, ...feed] }).run(cut, { rows });
    notes.run(cut, { rows: isFlaky ? [row, ...feed] : rows });
    notes.run({ write, sent: [write] }, { rows: [row, ...feed] });
    notes.record({ type: 'write-tested', atMs: 0, write, fault: 'cut' });
  }
  const isChosen = only === undefined || namesLast;
  const reason = message(`resilience.write.untested.${isChosen ? 'rejected' : 'excluded'}`, { status: 409 });
  notes.record({ type: 'write-untested', atMs: 0, write: 3, reason });
  notes.record({ type: 'ended', atMs: 60_000, end: 'complete', leftWorking: null });
  return notes;
}

export const reportOf = (defects?: Defects): ResilienceReport => replay(notesOf(defects).events);
