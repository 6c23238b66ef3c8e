set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
export PGDATA=/tmp/data
if [ ! -e $PGDATA ]; then
  "$bin/initdb" --no-sync --auth=trust --username=app --locale=C >/dev/null
  echo 'host all all all trust' >>$PGDATA/pg_hba.conf
  "$bin/postgres" --single -j postgres </schema.sql >/dev/null
fi
exec "$bin/postgres" -F -h '*' -k /tmp
