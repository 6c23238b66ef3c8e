# A PostgreSQL whose data survives a restart of its container. SCHEMA may name a file that its first start runs.
set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
if [ ! -d data ]; then
  "$bin/initdb" --pgdata=data --no-sync --auth=trust --username=app --locale=C >/dev/null
  echo 'host all all all trust' >>data/pg_hba.conf
  [ -z "$SCHEMA" ] || "$bin/postgres" --single -j -D data -F -c exit_on_error=on postgres <"/cases/$SCHEMA" >/dev/null
fi
exec "$bin/postgres" -D data -F -h '*' -k /tmp
