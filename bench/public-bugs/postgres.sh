# A PostgreSQL whose data survives a restart of its container.
set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
if [ ! -d data ]; then
  "$bin/initdb" --pgdata=data --no-sync --auth=trust --username=app --locale=C >/dev/null
  echo 'host all all all trust' >>data/pg_hba.conf
fi
exec "$bin/postgres" -D data -F -h '*' -k /tmp
