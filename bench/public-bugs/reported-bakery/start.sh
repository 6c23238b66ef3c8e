set -e
cd "$(dirname "$0")"
php -c php.ini install.php
exec php -c php.ini -S 0.0.0.0:8000 -t public
