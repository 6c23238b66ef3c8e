# An in-memory PostgreSQL: durability is not needed.
set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
"$bin/initdb" --pgdata=/dev/shm/data --no-sync --no-instructions --auth=trust --username=app --locale=C >/dev/null
echo 'host all all all trust' >>/dev/shm/data/pg_hba.conf
exec "$bin/postgres" -D /dev/shm/data -F -h '*' -k /dev/shm
