/** Test entry point: runs the command line against the fake cluster. FAKE_CLUSTER holds its options as JSON. */
import { homeFolder } from '../../shared/home.ts';
import { fakePorts, type FakeClusterOptions } from './command-line.testing.ts';
import { runProcess } from './process-ports.ts';

const setUp = JSON.parse(process.env['FAKE_CLUSTER'] ?? '{}') as FakeClusterOptions;
await runProcess(fakePorts(homeFolder(process.env, process.platform), setUp));
