import { expect, test } from 'vitest';
import { describePrograms, programNames, workersAmong } from './container-programs.ts';

test.each([
  ['nginx: master process nginx -g daemon off;', ['nginx']],
  ['php-fpm: pool www', ['php-fpm']],
  ['/usr/bin/python3.11 -u /usr/bin/celery --broker amqp://app:s3cret@queue worker', ['python3.11', 'celery']],
  ['/rosetta/rosetta /usr/sbin/haproxy -f /etc/haproxy.cfg', ['haproxy']],
  ['/usr/bin/qemu-x86_64 /usr/bin/python3 python3 /usr/bin/celery worker', ['python3', 'celery']],
  ['qemu-system-x86_64 -m 512', ['qemu-system-x86_64']],
  ['python3 /usr/bin/celery worker -c 2', ['python3', 'celery']],
  ['python -m celery worker', ['python', 'celery']],
  ['python manage.py rqworker high', ['python', 'manage.py', 'rqworker']],
  ['python /usr/bin/watchfiles --filter python celery.__main__.main', ['python', 'watchfiles', 'celery']],
  ['[celeryd: celery@host:MainProcess] -active-', ['celeryd']],
  ['python3 -c connect("s3cret")', ['python3']],
  ['/bin/prometheus-alertmanager --config.file /etc/prometheus', ['prometheus-alertmanager']],
])('%s', (commandLine, names) => expect(programNames(commandLine)).toEqual(names));

test('lists the processes of a container without a shell', async () => {
  const reader = {
    commandLines: async () => ['/traefik --api'],
    readOutput: async () => 'OCI runtime exec failed: exec: "/bin/sh": no such file or directory\r\n',
  };
  expect(await describePrograms(reader, 'proxy', '1')).toEqual({ processes: ['traefik'], libraries: [] });
});

test('workers are the forks of a server, and not its helpers or a health check', () => {
  const processes = [
    [1, 0, '/sbin/docker-init -- sh -c serve'],
    [7, 1, 'sh -c serve'],
    [8, 7, 'gunicorn: master [shop]'],
    [9, 8, 'gunicorn: worker [shop]'],
    [10, 9, 'convert a.png b.jpg'],
    [11, 7, 'sh -c serve'],
    [12, 0, 'curl localhost'],
  ] as const;
  expect(workersAmong(processes.map(([pid, parent, commandLine]) => ({ pid, parent, commandLine })))).toEqual([9]);
});
