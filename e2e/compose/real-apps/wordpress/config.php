<?php
define('DB_HOST', 'db');
define('DB_NAME', 'app');
define('DB_USER', 'app');
define('DB_PASSWORD', 'test');
define('WP_CONTENT_DIR', '/var/lib/wordpress/wp-content');
define('WP_DEFAULT_THEME', 'twentytwentyone');
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('AUTOMATIC_UPDATER_DISABLED', true);
define('DISABLE_WP_CRON', true);
// The published port changes whenever nginx is started, so the site's address is a name that requests send as their Host.
define('WP_HOME', 'http://blog.test');
define('WP_SITEURL', 'http://blog.test');
