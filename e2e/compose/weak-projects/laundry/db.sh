# With TLS=on, the server rejects connections without TLS.
set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
export PGDATA=/tmp/data
if [ ! -e $PGDATA ]; then
  echo "$POSTGRES_PASSWORD" >/tmp/password
  "$bin/initdb" --no-sync --auth=trust --username="$POSTGRES_USER" --pwfile=/tmp/password --locale=C >/dev/null
  type=host
  if [ "$TLS" = on ]; then
    type=hostssl
    openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout $PGDATA/server.key -out $PGDATA/server.crt
  fi
  printf 'local all all trust\n%s all all all scram-sha-256\n' $type >$PGDATA/pg_hba.conf
  echo 'CREATE TABLE orders (note text); CREATE TABLE washed (note text PRIMARY KEY)' |
    "$bin/postgres" --single -j postgres >/dev/null
fi
exec "$bin/postgres" -F -h '*' -k /tmp -c ssl="$TLS"
