#!/usr/bin/env node
// The command line, in a clone and as the command `orrery` of an installed package: brings what is missing, then becomes
// the headless panel, or the window.
import { underNode24 } from './bootstrap.mjs';

await underNode24({ tools: false });
const { build } = await import('./build.mjs');
const [, , command, ...args] = process.argv;
if (command === 'desktop') {
  const { openPanel } = await import('./open-panel.mjs');
  await openPanel(args);
} else {
  await build();
  await import('./headless.mjs');
}
