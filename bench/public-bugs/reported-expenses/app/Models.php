<?php
namespace App;

abstract class Model extends \Illuminate\Database\Eloquent\Model
{
    protected $guarded = [];

    public function locked(): static { return static::lockForUpdate()->findOrFail($this->id); }
}

class User extends \Illuminate\Foundation\Auth\User
{
    protected $guarded = [];
    protected $hidden = ['password'];
}

class AccessToken extends Model
{
    public function user() { return $this->belongsTo(User::class); }
}

class Workspace extends Model
{
    public function members() { return $this->hasMany(Member::class); }
    public function claims() { return $this->hasMany(Claim::class); }
    public function exports() { return $this->hasMany(Export::class); }

    public function authorize(string ...$roles): static
    {
        abort_unless($this->members()->where('user_id', auth()->id())->whereIn('role', $roles ?: ['owner', 'employee'])->exists(), 403);
        return $this;
    }

    public function audit(string $action, string $subject): void
    {
        Audit::create(['workspace_id' => $this->id, 'user_id' => auth()->id(), 'action' => $action, 'subject' => $subject]);
    }
}

class Claim extends Model
{
    public function workspace() { return $this->belongsTo(Workspace::class); }
    public function reimbursement() { return $this->hasOne(Reimbursement::class); }
}

class Export extends Model
{
    protected $casts = ['is_running' => 'boolean'];

    public function workspace() { return $this->belongsTo(Workspace::class); }
}

class Member extends Model {}
class Reimbursement extends Model {}
class Audit extends Model {}
