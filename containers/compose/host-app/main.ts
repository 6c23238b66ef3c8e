/** Runs a command of the host in a container of a copy, where `localhost` has the project's ports as it does on the host. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, rm } from 'node:fs';
import { connect, createServer, type ListenOptions, type NetConnectOpts } from 'node:net';
import { constants, networkInterfaces } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { HostAppJob } from '../../shared/protocol/host-app.ts';

const { command, port, routes, unreachable } = JSON.parse(process.argv[2] ?? '') as HostAppJob;
const [POLL_MS, STORES_WITHIN_MS] = [50, 60_000];

/** A reset stays a reset, because drivers treat it differently from a close. The command may have that address itself. */
function forward(address: ListenOptions, target: NetConnectOpts): void {
  createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    const server = connect({ ...target, allowHalfOpen: true, noDelay: true });
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const)
      from.on('error', () => (to.connecting || to.destroyed ? to.destroy() : to.resetAndDestroy())).pipe(to);
  })
    .on('error', () => undefined)
    .listen(address);
}

async function untilListening(target: NetConnectOpts, deadlineMs = Infinity): Promise<void> {
  for (; Date.now() < deadlineMs; await delay(POLL_MS)) {
    const socket = connect(target);
    const isListening = await once(socket, 'connect').then(Boolean, () => false);
    socket
      .end()
      .on('error', () => undefined)
      .resume();
    if (isListening) return;
  }
}

/** As the container's first process, this one inherits the orphans, which stay as zombies. */
const hasOthers = (): boolean => readdirSync('/proc').some((pid) => Number(pid) > 1 && existsSync(`/proc/${pid}/exe`));

const forwardLocal = (listen: number, target: NetConnectOpts): void =>
  ['127.0.0.1', '::1'].forEach((host) => forward({ host, port: listen }, target));

for (const route of routes) forwardLocal(route.listen, route);
// The copy's name server counts each lookup that it refuses.
for (const server of unreachable) {
  const target = {
    host: `${String(server)
      .replace(/.*\/\W*/, '')
      .replaceAll(/\W/g, '-')}.on-the-host.invalid`,
    port: 1,
  };
  if (typeof server === 'number') forwardLocal(server, target);
  else rm(server, { force: true }, () => forward({ path: server }, target));
}
const deadlineMs = Date.now() + STORES_WITHIN_MS;
await Promise.all(routes.filter(({ isAwaited }) => isAwaited).map((route) => untilListening(route, deadlineMs)));

let isStopping = false;
process.on('SIGTERM', () => ((isStopping = true), process.kill(-1, 'SIGTERM')));
spawn(command, { shell: true, stdio: 'inherit' }).on('exit', (code, signal) => {
  // The shell ends at a signal, while the program that it has started may still finish its work.
  const exit = (): void => {
    if (!isStopping || !hasOthers()) process.exit(code ?? 128 + constants.signals[signal ?? 'SIGKILL']);
  };
  setInterval(exit, POLL_MS);
});

// A development server listens only on localhost.
if (port !== null) {
  await untilListening({ host: 'localhost', port });
  const addresses = Object.values(networkInterfaces()).flatMap((own) => own ?? []);
  for (const { address, internal } of addresses)
    if (!internal) forward({ host: address, port }, { host: 'localhost', port });
}
