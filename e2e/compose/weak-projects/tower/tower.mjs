import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { createServer, get } from 'node:http';

const ignore = () => undefined;

const roles = {
  radar() {
    createServer((_, response) => response.end('clear')).listen(8000);
    createServer((_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' });
      setInterval(() => response.write('data: blip\n\n'), 300);
    }).listen(8001);
    createSocket('udp4').bind(8125);
  },
  /** Resolves the name again only when its cached address is 30 s old. */
  planner() {
    let cached = { address: '', atMs: 0 };
    setInterval(async () => {
      if (Date.now() - cached.atMs > 30_000)
        cached = await lookup('radar').then(
          ({ address }) => ({ address, atMs: Date.now() }),
          () => cached,
        );
      const options = { agent: false, signal: AbortSignal.timeout(1_000) };
      if (cached.address !== '')
        get(`http://${cached.address}:8000/`, options, (response) => response.resume()).on('error', ignore);
    }, 500);
  },
  /** Without its timeout, an attempt to connect just as the old address disappears would block it for minutes. */
  screen() {
    const request = get('http://radar:8001/events', { agent: false, timeout: 3_000 });
    request
      .on('response', (events) => events.on('error', ignore).resume())
      .on('timeout', () => request.destroy())
      .on('error', ignore)
      .on('close', () => setTimeout(roles.screen, 500));
  },
  async beacon() {
    const { address } = await lookup('radar');
    const socket = createSocket('udp4').on('error', ignore);
    setInterval(() => socket.send('altitude:1|c', 8125, address, ignore), 400);
  },
};

roles[process.argv[2]]();
