<?php
return ['default' => 'file', 'stores' => ['file' => ['driver' => 'file', 'path' => '/tmp/cache']]];
