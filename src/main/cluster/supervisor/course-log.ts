/** The log of what students' programs sent to the cluster. */
import { courseLog } from '#core/cluster/course/course-log.ts';
import type { Journal } from '../../shared/store/journal.ts';

/**
 * Streams the course log (the steps of students' programs) since the latest cluster start. It comes in chunks, because
 * it may be long.
 */
export async function* readCourseLog(journal: Pick<Journal, 'ofRun'>): AsyncGenerator<string> {
  for await (const page of journal.ofRun('external-steps')) {
    const text = courseLog(page);
    if (text !== '') yield text;
  }
}
