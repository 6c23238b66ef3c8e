import { cpSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const START = `set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\\n' | tail -n 1)
export PGDATA=/tmp/data
if [ ! -e $PGDATA ]; then
  "$bin/initdb" --no-sync --auth=trust --username=shop --locale=C >/dev/null
  echo 'host all all all trust' >>$PGDATA/pg_hba.conf
  echo 'create database shop' | "$bin/postgres" --single postgres >/dev/null
  "$bin/postgres" --single shop </docker-entrypoint-initdb.d/init.sql >/dev/null
fi
exec "$bin/postgres" -F -h '*' -k /tmp
`;

const databaseIn = (folder: string) => ({
  image: '${ORRERY_IMAGE}',
  entrypoint: ['/bin/sh', '/start.sh'],
  user: '65534',
  stop_signal: 'SIGINT',
  volumes: [
    `${folder}/start.sh:/start.sh:ro`,
    // The image of a package has no shell.
    '/usr/bin:/bin:ro',
    ...['/usr/bin', '/usr/lib', '/usr/share', '/etc/passwd'].map((shared) => `${shared}:${shared}:ro`),
  ],
  healthcheck: {
    test: ['CMD', '/usr/bin/bash', '-c', ': </dev/tcp/127.0.0.1/5432'],
    interval: '30s',
    start_interval: '1s',
    start_period: '4m',
  },
});

/** Copies `examples/orders` to `folder`, with the machine's PostgreSQL in place of its image, which tests cannot pull. */
export function writeOrdersExample(folder: string): void {
  cpSync(path.join(import.meta.dirname, '../../examples/orders'), folder, { recursive: true });
  writeFileSync(path.join(folder, 'start.sh'), START);
  writeFileSync(path.join(folder, 'compose.override.yaml'), JSON.stringify({ services: { db: databaseIn(folder) } }));
}
