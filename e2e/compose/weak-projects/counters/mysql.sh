set -e
server="/opt/orrery-tests/mysql/bin/mysqld --no-defaults --datadir /tmp/data --innodb-redo-log-capacity 8M"
server="$server --innodb-flush-method=nosync --performance-schema=0 --skip-log-bin"
[ -d /tmp/data ] || $server --initialize-insecure
cat >/tmp/init.sql <<END
create database if not exists $MYSQL_DATABASE;
create user if not exists $MYSQL_USER identified by '$MYSQL_PASSWORD';
grant all on $MYSQL_DATABASE.* to $MYSQL_USER;
END
exec $server --init-file /tmp/init.sql --skip-name-resolve --mysqlx=0
