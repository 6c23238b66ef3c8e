import { resolve } from 'node:path';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'electron-vite';
import { httpAlone, recordPackages } from './containers/rolldown.config.ts';
import { guide } from './src/guide-plugin.ts';
import { icons } from './src/icons-plugin.ts';

const root = import.meta.dirname;
const NOTHING = 'data:text/javascript,';
// A copy of the sources may have node_modules as a link; see scripts/launcher/build.mjs.
const links = { preserveSymlinks: true };

export default defineConfig({
  main: {
    plugins: [httpAlone, recordPackages('main')],
    resolve: {
      ...links,
      alias: {
        // dockerode only needs these for BuildKit sessions, which Orrery never opens; they would double its load time.
        '@grpc/grpc-js': NOTHING,
        '@grpc/proto-loader': NOTHING,
        protobufjs: NOTHING,
        // Only the generated clients of @kubernetes/client-node need it, which Orrery does not use. It has 0.5 MB.
        undici: `${NOTHING}export const Agent = null, ProxyAgent = null, fetch = null;`,
        // Only the jar of tough-cookie needs the list of public suffixes, and Orrery does not use the jar. It has 0.3 MB.
        tldts: `${NOTHING}export const getDomain = null;`,
      },
    },
    build: {
      externalizeDeps: false,
      rolldownOptions: {
        // Native code: better-sqlite3 is shipped, the others are optional.
        external: ['better-sqlite3', 'cpu-features', /\.node$/],
        input: {
          index: resolve(root, 'src/main/index.ts'),
          headless: resolve(root, 'src/main/headless.ts'),
          // Started as threads, so each must be a file of its own.
          'journal-thread': resolve(root, 'src/main/shared/store/journal-thread.ts'),
          // A process of its own, which outlives the panel.
          'fault-watchdog': resolve(root, 'src/main/app/fault-watchdog.ts'),
          'generator-thread': resolve(root, 'src/main/shared/load/generator-thread.ts'),
        },
        // The installed package has a size limit. The names of functions stay, for stack traces.
        output: {
          // Only installers update themselves, so the npm package leaves out the updater's chunk by its name.
          chunkFileNames: ({ facadeModuleId }) =>
            `chunks/${facadeModuleId?.includes('electron-updater') ? 'updater' : '[name]'}-[hash].js`,
          minify: { mangle: { keepNames: true } },
        },
      },
    },
  },
  preload: {
    plugins: [recordPackages('preload')],
    resolve: links,
    build: {
      externalizeDeps: false,
      // A sandboxed preload must be CommonJS.
      rolldownOptions: { input: { index: resolve(root, 'src/preload/index.ts') }, output: { format: 'cjs' } },
    },
  },
  renderer: {
    resolve: links,
    root: resolve(root, 'src/renderer'),
    plugins: [react(), icons(), guide(), recordPackages('renderer')],
    html: { cspNonce: '__CSP_NONCE__' },
    build: {
      minify: true,
      // `orrery serve` opens in any browser. For these versions the build replaces `light-dark()` with variables.
      cssTarget: ['chrome111', 'firefox113', 'safari16.4'],
      // The Content Security Policy blocks fonts in data: URLs.
      assetsInlineLimit: 0,
      rolldownOptions: { input: { index: resolve(root, 'src/renderer/index.html') } },
    },
  },
});
