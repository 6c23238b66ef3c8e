import path from 'node:path';
import vm from 'node:vm';
import { rolldown } from 'rolldown';
import { expect, test } from 'vitest';
import { BRIDGE_GLOBAL, CONNECT_CHANNEL, PORT_MESSAGE } from '#contract/names.ts';

type Exposed = { connect(): void; pathOf(file: unknown): string };

async function bundlePreload(): Promise<string> {
  const bundle = await rolldown({ input: path.join(import.meta.dirname, 'index.ts'), external: ['electron'] });
  const { output } = await bundle.generate({ format: 'cjs' });
  await bundle.close();
  expect(output.length).toBe(1);
  return output[0].code;
}

test('the preload runs in a sandbox, requests a port, forwards it to the page, and exposes file paths', async () => {
  const exposed: Record<string, Exposed> = {};
  const sent: string[] = [];
  const posted: unknown[] = [];
  let receive: (event: { ports: unknown[] }) => void = () => {};
  const electron = {
    contextBridge: { exposeInMainWorld: (name: string, api: Exposed) => (exposed[name] = api) },
    ipcRenderer: {
      send: (channel: string) => sent.push(channel),
      on: (channel: string, listener: typeof receive) => {
        expect(channel).toBe(CONNECT_CHANNEL);
        receive = listener;
      },
    },
    webUtils: { getPathForFile: ({ name }: { name: string }) => `/home/ada/${name}` },
  };
  const sandbox = {
    exports: {},
    window: { location: { origin: 'app://ui' }, postMessage: (...args: unknown[]) => posted.push(args) },
    require: (name: string) => {
      if (name === 'electron') return electron;
      throw new Error(`a sandboxed preload cannot load ${name}`);
    },
  };
  vm.runInNewContext(await bundlePreload(), sandbox);

  expect(Object.keys(exposed)).toEqual([BRIDGE_GLOBAL]);
  exposed[BRIDGE_GLOBAL]?.connect();
  expect(sent).toEqual([CONNECT_CHANNEL]);
  expect(exposed[BRIDGE_GLOBAL]?.pathOf({ name: 'compose.yaml' })).toBe('/home/ada/compose.yaml');
  receive({ ports: ['a port'] });
  expect(posted).toEqual([[PORT_MESSAGE, 'app://ui', ['a port']]]);
});
