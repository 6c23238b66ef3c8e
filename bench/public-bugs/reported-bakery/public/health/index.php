<?php
require __DIR__ . '/../../lib.php';

echo query("select 'ok'")->fetchColumn();
