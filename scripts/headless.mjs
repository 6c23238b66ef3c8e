// Goes on in this process as the built command line, with the command in process.argv.
import { enableCompileCache } from 'node:module';
import path from 'node:path';
import { root } from './bootstrap.mjs';

// A sixth of a command's start is compiling. Where the folder cannot be written, Node does without.
enableCompileCache(path.join(root, 'node_modules', '.cache', 'orrery', 'compiled'));
await import('../out/main/headless.js');
