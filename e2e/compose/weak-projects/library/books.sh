# An in-memory database: durability is not needed.
set -e
bin=$(echo /usr/lib/postgresql/*/bin | tr ' ' '\n' | tail -n 1)
if [ ! -e /dev/shm/books ]; then
  "$bin/initdb" --pgdata=/dev/shm/books --no-sync --no-instructions --auth=trust --username=library --locale=C >/dev/null
  echo 'host all all all trust' >>/dev/shm/books/pg_hba.conf
  echo "CREATE TABLE books (title text); INSERT INTO books VALUES ('Ficciones')" |
    "$bin/postgres" --single -j -D /dev/shm/books postgres >/dev/null
fi
exec "$bin/postgres" -D /dev/shm/books -F -h '*' -k /dev/shm
