<?php
return [
    'name' => 'expenses', 'env' => 'production', 'debug' => false, 'timezone' => 'UTC', 'locale' => 'en', 'fallback_locale' => 'en',
    'providers' => [
        ...array_map(fn ($name) => "Illuminate\\$name\\{$name}ServiceProvider",
            ['Auth', 'Bus', 'Cache', 'Database', 'Filesystem', 'Pagination', 'Queue', 'Translation', 'Validation', 'View']),
        Illuminate\Hashing\HashServiceProvider::class,
        Illuminate\Foundation\Providers\ConsoleSupportServiceProvider::class,
        Illuminate\Foundation\Providers\FoundationServiceProvider::class,
    ],
];
