/**
 * For tests: an image of this machine's PostgreSQL, because tests pull no images. Like the official one, it creates
 * its database from POSTGRES_USER, POSTGRES_PASSWORD and PGDATA, and has its socket in /var/run/postgresql.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { POSTGRES } from '#core/cluster/export/exported-cluster.ts';

const ENTRYPOINT = `set -e
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  initdb --no-sync --auth=trust --username="$POSTGRES_USER" --pwfile=/tmp/password --locale=C
  printf 'local all all trust\\nhost all all all scram-sha-256\\n' >"$PGDATA/pg_hba.conf"
  echo "CREATE DATABASE $POSTGRES_USER" | postgres --single postgres
fi
exec postgres -h '*'`;

const BUILD = `set -euo pipefail
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
bin=$(printf '%s\\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
programs=("$bin"/{postgres,initdb,psql,pg_isready} "$bin"/../lib/{plpgsql,dict_snowball}.so)
libraries=$(ldd "\${programs[@]}" | grep -o '\\s/[^ ]*' | sort -u)
cp -rL --parents "\${programs[@]}" $libraries /bin/busybox /usr/share/postgresql/* "$root"
cd "$root"
mkdir -p etc tmp usr/share/zoneinfo var/run/postgresql .${POSTGRES.volume}
chmod 755 .
chmod 1777 tmp var/run/postgresql .${POSTGRES.volume}
ln -s busybox bin/sh
echo 'postgres:x:${POSTGRES.user}:${POSTGRES.user}::/:/bin/sh' >etc/passwd
printf '%s\\n' "$2" >entrypoint
tar -c . | docker import -c "ENV PATH=$bin:/bin" -c 'USER ${POSTGRES.user}' -c 'CMD ["sh", "/entrypoint"]' - "$1"`;

/** Builds the image in Docker, and resolves to its name. */
export async function buildPostgresImage(name: string): Promise<string> {
  await promisify(execFile)('bash', ['-c', BUILD, 'build', name, ENTRYPOINT]);
  return name;
}

/** A command for the server's container, which prints the mirrored cities. */
export const CITIES_QUERY = ['psql', '-U', 'orrery', '-Atc', 'SELECT DISTINCT city FROM orrery_weather ORDER BY city'];
