# A MySQL whose data survives a restart of its container. SCHEMA may name a file that each start runs.
set -e
options="--no-defaults --datadir /tmp/data --innodb-redo-log-capacity 8M --performance-schema=0 --skip-log-bin"
[ -d data ] || mysqld $options --initialize-insecure
printf '%s;\n' 'create database if not exists app' "create user if not exists app identified by 'trial'" 'grant all on app.* to app' >init.sql
[ -z "$SCHEMA" ] || cat "/cases/$SCHEMA" >>init.sql
exec mysqld $options --init-file /tmp/init.sql --skip-name-resolve --mysqlx=0
