set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
export PGDATA=/tmp/data
if [ ! -e $PGDATA ]; then
  "$bin/initdb" --no-sync --auth=trust --username="$POSTGRES_USER" --locale=C >/dev/null
  echo 'host all all all trust' >>$PGDATA/pg_hba.conf
fi
exec "$bin/postgres" -F -h '*' -k /tmp
