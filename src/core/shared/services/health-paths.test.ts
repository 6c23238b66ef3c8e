import { expect, test } from 'vitest';
import { healthPathsIn } from './health-paths.ts';

test.each([
  ['curl -fsS http://127.0.0.1:3000/api/healthz || exit 1', '/api/healthz'],
  ['wget -q -T 5 --spider localhost:8080/ping', '/ping'],
  ['wget -qO- "http://localhost:${PORT:-80}/-/ready" | grep -q ok', '/-/ready'],
  ['curl -f http://$(hostname -i):80/up; echo', '/up'],
  ['curl -f http://web/status.php', '/status.php'],
  [`python -c "import urllib.request as u; u.urlopen('http://localhost:8000/live')"`, '/live'],
  ['node -e "fetch(`http://[::1]:3000/ok`).then(r => process.exit(+!r.ok))"', '/ok'],
])('%s reads %s', (command, path) => expect(healthPathsIn(['CMD-SHELL', command], 'web')).toEqual([path]));

test.each([
  'curl -fsS https://monitor.example.org/ping/shop',
  'curl -f http://other:8000/health',
  'curl -X POST http://localhost/reindex',
  `curl -sd '{}' http://localhost/rpc`,
  'wget --post-data=a=1 http://localhost/rpc',
  `python -c "import requests; requests.post('http://localhost/jobs')"`,
  'curl http://localhost/health?token=s3cret',
  'curl http://localhost/health/$TOKEN',
  'mongosh localhost:27017/test --quiet',
  'psql postgres://localhost/app -c "select 1"',
  '/usr/bin/curl --version',
])('%s has no path to request', (command) => expect(healthPathsIn(['CMD-SHELL', command], 'web')).toEqual([]));
