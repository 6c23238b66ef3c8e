/** Captures whole requests on the published ports of the open project. */
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { TapExchange, TapLesson, TapUnreadable } from '#protocol/tap.ts';
import type { Client } from '#contract/contract.ts';
import { mayBeStore, webPortsOf } from '#core/compose/workload/found-requests.ts';
import type { Captured } from '#core/compose/workload/learned-requests.ts';
import { urlHostOf } from '#core/shared/input/request-targets.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import { isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Tap } from '../tap/tap.ts';
import { awaitReady } from './await-ready.ts';
import { awaitHomes } from './find-requests.ts';
import { decodeBody } from './project-request.ts';

export type TapOf = (node: string) => Promise<Pick<Tap, 'learn'>> | null;
export type Listener = {
  /** Whether the writes that the project's own containers send to these ports are wanted too. */
  hasInternal: boolean;
  onRequest(request: Captured): void;
  onUnreadable(node: string, unreadable: TapUnreadable): void;
};
export type Capture = {
  addresses: string[];
  /** Resolves when no tap captures any more. */
  ended: Promise<unknown>;
  /** Waits for the last requests, and then for `ended`. */
  end(): Promise<void>;
};

const REATTACH_MS = 500;

function parseResponse({ status, response }: TapExchange): Captured['response'] {
  const [whole = '', head = ''] = /^(?:HTTP\/1\.1 10[03][^]*?\r\n\r\n)*([^]*?)(?:\r\n\r\n|$)/.exec(response) ?? [];
  const lines = Map.groupBy(head.matchAll(/\r\n([^:]+): *(.*)/g), ([, name = '']) => name.toLowerCase());
  const headers = Object.fromEntries([...lines].map(([name, all]) => [name, all.map(([, , value = '']) => value)]));
  const framed = response.slice(whole.length);
  const bytes = /chunked/i.test(String(headers['transfer-encoding'])) ? joinChunks(framed) : framed;
  return { status, headers, body: decodeBody(Buffer.from(bytes, 'latin1'), headers) };
}

function joinChunks(framed: string): string {
  const size = /([\da-f]+).*\r\n/iy;
  let body = '';
  for (let line; (line = size.exec(framed)) !== null;) {
    const end = size.lastIndex + Number.parseInt(line[1] ?? '', 16);
    body += framed.slice(size.lastIndex, end);
    size.lastIndex = end + 2;
  }
  return body;
}

/** The published ports of a container, unless it is a store: requests to those come from an application on the host. */
const portsOf = ({ node, service }: NodeSnapshot) =>
  (service?.hostNetwork ? [] : (service?.ports ?? [])).filter(
    ({ protocol, container }) => protocol === 'tcp' && !mayBeStore(container, [service?.service || node]),
  );

/** Resolves once the application responds and its taps capture. Aborting `signal` ends the capture too. */
export async function startCapture(
  client: Client,
  tapOf: TapOf,
  listener: Listener,
  signal: AbortSignal,
): Promise<Capture> {
  await awaitReady(client, signal);
  const runningNodes = async () =>
    (await client.call('cluster.picture', undefined)).nodes.filter((one) => !isDown(one));
  const nodes = await runningNodes();
  await awaitHomes(webPortsOf(nodes, await client.call('projects.connections', undefined)), signal);
  const ending = new AbortController();
  const ended = AbortSignal.any([signal, ending.signal]);
  const follow = async (target: NodeSnapshot, onStarted: () => void): Promise<void> => {
    const { node } = target;
    const onLesson = (lesson: TapLesson): void =>
      'problem' in lesson
        ? listener.onUnreadable(node, lesson)
        : listener.onRequest({ ...lesson, node, response: parseResponse(lesson) });
    const learn = async (): Promise<void> => {
      const except = (await runningNodes()).flatMap(({ service }) => service?.addresses ?? []);
      const ports = portsOf(target).map(({ container }) => container);
      await (
        await tapOf(node)
      )?.learn({ ports, except, hasInternal: listener.hasInternal }, { onLesson, onStarted }, ended);
    };
    // A container that restarts gets a new tap.
    while (!ended.aborted) {
      await learn().catch(() => undefined);
      onStarted();
      await delay(REATTACH_MS, undefined, { signal: ended }).catch(() => undefined);
    }
    onStarted();
  };
  const published = nodes.filter((node) => portsOf(node).length > 0);
  const following: Promise<void>[] = [];
  await Promise.all(published.map((node) => new Promise<void>((resolve) => following.push(follow(node, resolve)))));
  return {
    addresses: published
      .flatMap(portsOf)
      .map(({ address = '127.0.0.1', host, original = host }) => `http://${urlHostOf(address)}:${original}`),
    ended: Promise.all([...following, ended.aborted || once(ended, 'abort')]),
    async end() {
      if (!ended.aborted) await delay(REPORTED_WITHIN_MS);
      ending.abort();
      await Promise.all(following);
    },
  };
}
