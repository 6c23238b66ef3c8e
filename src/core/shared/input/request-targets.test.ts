import { expect, test } from 'vitest';
import { parseRequests } from '../../compose/workload/parse-requests.ts';
import { findTarget, hostPortOf, publishedHostOf } from './request-targets.ts';

const node = (name: string, ports: [container: number, host: number, address?: string][]) => ({
  node: name,
  service: {
    service: name,
    image: name,
    hostNetwork: false,
    interactive: false,
    ports: ports.map(([container, host, address]) => ({
      container,
      host,
      protocol: 'tcp' as const,
      ...(address && { address }),
    })),
  },
});
const NODES = [node('web', [[80, 8080]]), node('db', [])];
const targetOf = (text: string) => findTarget(parseRequests(text)[0] ?? expect.unreachable(), NODES);

test.each([
  'web:80/a',
  'web:8080?x=1',
  'web/a',
  'http://ada:pw@web/a',
  ':8080',
  'curl http://shop.localhost:8080/',
  'curl [::1]:8080',
])('%s goes to web', (text) => expect(targetOf(text)).toEqual({ service: 'web', port: 80 }));

test.each([
  ['curl https://example.org/', 'example.org is not a service of the project'],
  ['curl http://localhost:8080@example.org/', 'example.org is not a service of the project'],
  ['curl localhost:9090', 'port 9090 does not belong to the project'],
  ['db:5432', 'db publishes no port 5432'],
  ['db/a', 'the port of db is missing'],
])('%s is rejected', (text, cause) => {
  expect(targetOf(text)).toEqual({ problem: `${cause}; the project publishes web:80` });
});

test('a typed address may be another program on this machine', () => {
  expect(targetOf('GET localhost:5173/')).toEqual({ service: null, port: 5173 });
});

test('a target follows its service to another published port', () => {
  expect(hostPortOf({ service: 'web', port: 80 }, [node('web', [[80, 9001]])])).toBe(9001);
  expect(hostPortOf({ service: 'web', port: 80 }, [node('web', [])])).toBeNull();
});

test.each([
  ['localhost:8080', 'web', null],
  ['127.0.0.1:8080', 'web', null],
  ['127.0.0.2:8080', 'second', '127.0.0.2'],
  ['second:80', 'second', '127.0.0.2'],
  ['curl [::1]:8080', 'six', '[::1]'],
  ['curl http://192.0.2.7:8080/', 'lan', '192.0.2.7'],
])('of the services that publish one port number, %s goes to %s', (text, service, host) => {
  const others = Object.entries({ second: '127.0.0.2', six: '::1', lan: '192.0.2.7' });
  const nodes = [...others.map(([name, address]) => node(name, [[80, 8080, address]])), ...NODES];
  expect(findTarget(parseRequests(text)[0] ?? expect.unreachable(), nodes)).toEqual({ service, port: 80 });
  expect(publishedHostOf({ service, port: 80 }, nodes)).toBe(host);
});

test('another port of a published address is not a program on this machine', () => {
  const target = findTarget({ address: '192.0.2.7:9090', source: 'line' }, [node('lan', [[80, 8080, '192.0.2.7']])]);
  expect(target).toEqual({ problem: 'port 9090 does not belong to the project; the project publishes lan:80' });
});
