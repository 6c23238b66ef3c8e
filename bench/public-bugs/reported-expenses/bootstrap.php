<?php
require 'Illuminate/autoload.php';
require_once 'GuzzleHttp/autoload.php';
define('FIXED', getenv('V') === 'new');
foreach (['SERVICES', 'PACKAGES'] as $cache) $_ENV["APP_{$cache}_CACHE"] = "/tmp/$cache.php";
foreach (['Models', 'Jobs', 'Controllers', 'Kernel'] as $file) require __DIR__ . "/app/$file.php";

$app = new Illuminate\Foundation\Application(__DIR__);
$app->useStoragePath('/tmp');
$app->singleton(Illuminate\Contracts\Http\Kernel::class, App\Kernel::class);
$app->singleton(Illuminate\Contracts\Console\Kernel::class, Illuminate\Foundation\Console\Kernel::class);
$app->singleton(Illuminate\Contracts\Debug\ExceptionHandler::class, Illuminate\Foundation\Exceptions\Handler::class);
$app->booted(fn () => require __DIR__ . '/routes.php');
return $app;
