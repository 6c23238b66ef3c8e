import { PRESETS, type Course } from '#core/cluster/course/courses.ts';
import { startCluster } from '../../shared/actions.ts';

/** Starts a cluster with the preset for `course`, one of the systems that students' programs can join. */
export const startCourse = (course: Course): Promise<void> => {
  const { workers, datanodes, ports, master } = PRESETS[course];
  return startCluster({ workers, datanodes, coursePorts: [...ports], master });
};
