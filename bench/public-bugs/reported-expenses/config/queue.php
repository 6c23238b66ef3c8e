<?php
return [
    'default' => 'database', 'failed' => ['driver' => 'null'],
    'connections' => ['database' => ['driver' => 'database', 'table' => 'jobs', 'queue' => 'default', 'retry_after' => 5]],
];
