<?php
use Illuminate\Support\Facades\Schema;

return new class extends Illuminate\Database\Migrations\Migration {
    public function up()
    {
        $create = fn ($name, $owners, $columns) => Schema::create($name, function ($t) use ($owners, $columns) {
            $t->id();
            foreach ($owners as $owner) $t->foreignId("{$owner}_id")->constrained();
            $columns($t);
            $t->timestamps();
        });
        $create('users', [], fn ($t) => [$t->string('email')->unique(), $t->string('password')]);
        $create('access_tokens', ['user'], fn ($t) => [$t->string('digest')->unique(), $t->dateTime('expires_at')]);
        $create('workspaces', [], fn ($t) => [
            $t->string('slug')->unique(), $t->string('name'), $t->string('plan')->default('free'), $t->string('subscription_id')->unique(),
        ]);
        $create('members', ['workspace', 'user'], fn ($t) => [$t->string('role'), $t->unique(['workspace_id', 'user_id'])]);
        $create('claims', ['workspace', 'user'], fn ($t) => [
            $t->uuid('uuid')->unique(), $t->string('title'), $t->integer('cents'), $t->string('status'), $t->integer('version'),
        ]);
        $create('reimbursements', ['claim'], fn ($t) => [$t->integer('cents'), $t->unique('claim_id')]);
        $create('exports', ['workspace'], fn ($t) => [
            $t->boolean('is_running')->default(false), $t->dateTime('started_at')->nullable(),
            $t->dateTime('generated_at')->nullable(), $t->mediumText('document')->nullable(),
        ]);
        $create('audits', ['workspace', 'user'], fn ($t) => [$t->string('action'), $t->string('subject')]);
        Schema::create('jobs', fn ($t) => [
            $t->id(), $t->string('queue')->index(), $t->longText('payload'), $t->unsignedTinyInteger('attempts'),
            $t->unsignedInteger('reserved_at')->nullable(), $t->unsignedInteger('available_at'), $t->unsignedInteger('created_at'),
        ]);
    }
};
