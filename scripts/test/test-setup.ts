/** Setup for every test run, however it was started. */
import { takeTemporaryFolder } from './temporary-folder.mjs';

/** Global setup. Fails on an old Node, which the tests may get when a tool is started without an npm script. */
export default function setUp(): () => void {
  const major = Number(process.versions.node.split('.')[0]);
  if (major < 24) throw new Error(`Node ${process.versions.node} runs the tests; they need 24. Use npm scripts.`);
  // Otherwise the number of a sandbox's copies would depend on the machine.
  process.env['ORRERY_COPIES'] ??= '1';
  return takeTemporaryFolder();
}
