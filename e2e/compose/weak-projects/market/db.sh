set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
export PGDATA=/tmp/data
if [ -e $PGDATA ]; then :
elif [ -n "$PRIMARY" ]; then
  "$bin/pg_basebackup" -d "postgres://$POSTGRES_USER:$POSTGRES_PASSWORD@$PRIMARY" -D $PGDATA -R -c fast --no-sync
else
  echo "$POSTGRES_PASSWORD" >/tmp/password
  "$bin/initdb" --no-sync --auth=trust --username="$POSTGRES_USER" --pwfile=/tmp/password --locale=C >/dev/null
  printf 'local all all trust\nhost all all all scram-sha-256\nhost replication all all scram-sha-256\n' >$PGDATA/pg_hba.conf
  "$bin/postgres" --single postgres </market/init.sql >/dev/null
fi
exec "$bin/postgres" -F -h '*' -k /tmp
