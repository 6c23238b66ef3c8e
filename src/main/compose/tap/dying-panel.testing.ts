/** For tests: a panel that injects a fault into a container and waits to be killed. Its argument is a job as JSON. */
import type { TapFault } from '#protocol/tap.ts';
import { engineWithImage } from '../../shared/engine/docker/docker-engine.testing.ts';
import { attachTap } from './tap.ts';

export type Job = { labelPrefix: string; image: string; container: string; fault: TapFault };

if (import.meta.main) {
  const { labelPrefix, image, container, fault } = JSON.parse(process.argv[2] ?? '') as Job;
  const tap = await attachTap({ host: engineWithImage(labelPrefix, image).taps, container });
  await tap.apply(fault);
  process.stdout.write('disturbed\n');
}
