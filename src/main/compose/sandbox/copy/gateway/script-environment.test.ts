import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { prepareScripts, scriptEnvironment } from './script-environment.ts';

const root = mkdtempSync(path.join(os.tmpdir(), "orrery it's-"));
afterAll(() => rmSync(root, { recursive: true }));
writeFileSync(
  path.join(root, 'docker'),
  '#!/bin/sh\nIFS="|"; [ "$2" != down ] || set -- "$COMPOSE_PROJECT_NAME" "$COMPOSE_FILE"; echo "$*"',
  { mode: 0o700 },
);
const names = {
  original: 'shop',
  copy: 'copy',
  file: 'copy.json',
  containers: new Map([['postgres', 'copy-db-1']]),
  networks: new Map([['shop_default', 'copy_default']]),
  ports: [
    { service: 'db', replica: 1, container: 'copy-db-1', target: 5432, published: '127.0.0.1:15432' },
    { service: 'web', replica: 2, container: 'copy-web-2', target: 80, published: '0.0.0.0:8002' },
  ],
  labels: { owner: 'copy' },
};
const env = scriptEnvironment(prepareScripts(path.join(root, 'bin'), names), { PATH: root });

test.runIf(process.platform !== 'win32').each([
  ['docker exec -u postgres postgres psql postgres -c "a b"', 'exec|-u|postgres|copy-db-1|psql|postgres|-c|a b'],
  ['docker container cp postgres:/dump postgres.sql', 'container|cp|copy-db-1:/dump|postgres.sql'],
  ['docker run --rm postgres', 'run|--label=owner=copy|--rm|postgres'],
  ['docker run -v a:b --network shop_default curl', 'run|--label=owner=copy|-v|a:b|--network|copy_default|curl'],
  ['docker run --net=shop_default curl', 'run|--label=owner=copy|--network|copy_default|curl'],
  ['docker compose -p shop port db 5432', '127.0.0.1:15432'],
  ['docker-compose port --index 2 web 80', '0.0.0.0:8002'],
  ['docker port postgres 5432/tcp', '127.0.0.1:15432'],
  ['docker port postgres', '5432/tcp -> 127.0.0.1:15432'],
  ['docker port other 80', 'port|other|80'],
  ['docker exec other ping postgres', 'exec|other|ping|postgres'],
  [
    'docker compose -p shop --env-file .env -f a.yaml --file=b.yaml exec db psql -f x -p shop',
    'compose|--env-file|.env|exec|db|psql|-f|x|-p|shop',
  ],
  ['docker-compose --project-name=shop logs -f', 'compose|logs|-f'],
  ['docker compose -f tools.yaml -p other up', 'compose|-f|tools.yaml|-p|other|up'],
  ['export COMPOSE_PROJECT_NAME=shop COMPOSE_FILE=compose.yaml; docker compose down -v', 'copy|copy.json'],
  ['unset COMPOSE_PROJECT_NAME COMPOSE_FILE; docker-compose down -v', 'copy|copy.json'],
])('%s', (command, expected) => {
  expect(execFileSync('/bin/sh', ['-c', command], { env, encoding: 'utf8' }).trim()).toBe(expected);
});
