/** Entry point without a window: the command line and the web host, under Node. */
import path from 'node:path';
import { runCommands } from './app/command-line/command-host.ts';

await runCommands(path.resolve(import.meta.dirname, '../renderer'));
