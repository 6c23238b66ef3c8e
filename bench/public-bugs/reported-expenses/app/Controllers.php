<?php
namespace App;

use Illuminate\Database\QueryException;
use Illuminate\Http\Request;
use Illuminate\Support\Facades\{DB, Hash, Http};
use Illuminate\Support\Str;

function unique(callable $write)
{
    try {
        return $write();
    } catch (QueryException $error) {
        abort_if(($error->errorInfo[1] ?? null) === 1062, 409, 'Already exists');
        throw $error;
    }
}

class AuthController
{
    public function register(Request $request)
    {
        $input = $request->validate(['email' => 'required|email', 'password' => 'required|min:8']);
        return unique(fn () => User::create(['email' => $input['email'], 'password' => Hash::make($input['password'])]));
    }

    public function login(Request $request)
    {
        $user = User::firstWhere('email', (string) $request->email);
        abort_unless($user && Hash::check((string) $request->password, $user->password), 401);
        $token = Str::random(40);
        AccessToken::create(['user_id' => $user->id, 'digest' => hash('sha256', $token), 'expires_at' => now()->addDay()]);
        return ['token' => $token];
    }

    public function logout(Request $request)
    {
        AccessToken::where('digest', hash('sha256', $request->bearerToken()))->delete();
        return response()->noContent();
    }
}

class WorkspaceController
{
    public function show(Workspace $workspace) { return $workspace->authorize()->load('members'); }

    public function store(Request $request)
    {
        $input = $request->validate(['name' => 'required|max:100', 'slug' => 'required|alpha_dash|max:60']);
        $create = fn () => Workspace::create($input + ['plan' => 'free', 'subscription_id' => 'sub_' . Str::random(14)]);
        $addOwner = fn ($workspace) => $workspace->members()->create(['user_id' => auth()->id(), 'role' => 'owner']);
        if (FIXED) return unique(fn () => DB::transaction(fn () => tap($create(), $addOwner), 3));

        $workspace = unique($create);
        rescue(fn () => $addOwner($workspace));
        return $workspace;
    }

    public function addMember(Request $request, Workspace $workspace)
    {
        $workspace->authorize('owner');
        $user = User::where($request->validate(['email' => 'required|email']))->firstOrFail();
        return unique(fn () => DB::transaction(function () use ($workspace, $user) {
            $workspace->audit('member.added', $user->email);
            return $workspace->members()->create(['user_id' => $user->id, 'role' => 'employee']);
        }, 3));
    }
}

class ClaimController
{
    public function index(Workspace $workspace) { return $workspace->authorize('owner')->claims()->with('reimbursement')->latest('id')->paginate(20); }

    public function show(Claim $claim)
    {
        if ($claim->user_id !== auth()->id()) $claim->workspace->authorize('owner');
        return $claim->load('reimbursement');
    }

    public function store(Request $request, Workspace $workspace)
    {
        $input = $request->validate(['title' => 'required|max:200', 'cents' => 'required|integer|min:1']);
        return $workspace->authorize()->claims()->create($input + ['uuid' => Str::uuid(), 'user_id' => auth()->id(), 'status' => 'pending', 'version' => 1]);
    }

    public function update(Request $request, Claim $claim)
    {
        abort_unless($claim->user_id === auth()->id(), 403);
        $input = $request->validate(['title' => 'max:200', 'cents' => 'integer|min:1', 'version' => 'required|integer']);
        $updated = Claim::whereKey($claim->id)->where(['status' => 'pending', 'version' => $input['version']])
            ->update(['version' => $input['version'] + 1] + $input);
        abort_unless($updated, 409, 'The claim has changed');
        return $claim->fresh();
    }

    public function approve(Claim $claim)
    {
        $workspace = $claim->workspace->authorize('owner');
        return DB::transaction(function () use ($claim, $workspace) {
            $claim = $claim->locked();
            abort_unless($claim->status === 'pending', 409, "The claim is $claim->status");
            $claim->update(['status' => 'approved']);
            $claim->reimbursement()->create(['cents' => $claim->cents]);
            $workspace->audit('claim.approved', $claim->uuid);
            return $claim;
        }, 3);
    }

    public function cancel(Claim $claim)
    {
        abort_unless($claim->user_id === auth()->id(), 403);
        abort_unless($claim->status === 'pending', 409, "The claim is $claim->status");
        DB::transaction(function () use ($claim) {
            $row = Claim::whereKey($claim->id);
            if (FIXED) $row->where('status', 'pending');
            abort_unless($row->update(['status' => 'cancelled']), 409, 'The claim is no longer pending');
            $claim->workspace->audit('claim.cancelled', $claim->uuid);
        }, 3);
        return $claim->fresh();
    }
}

class ExportController
{
    public function show(Export $export)
    {
        $export->workspace->authorize('owner');
        return $export->withoutRelations();
    }

    public function store(Workspace $workspace)
    {
        $workspace->authorize('owner');
        // The queue is a table, so the job commits with the row.
        return DB::transaction(fn () => tap($workspace->exports()->create(), function ($export) {
            GenerateExport::dispatch($export->id);
        }), 3);
    }
}

class BillingController
{
    private function provider() { return Http::timeout(3)->baseUrl('http://billing:8000/subscriptions'); }

    public function subscribe(Workspace $workspace)
    {
        return response($this->provider()->put($workspace->authorize('owner')->subscription_id)->throw()->json(), 202);
    }

    public function unsubscribe(Workspace $workspace)
    {
        return response($this->provider()->delete($workspace->authorize('owner')->subscription_id)->throw()->json(), 202);
    }

    public function webhook(Request $request)
    {
        abort_unless(hash_equals(hash_hmac('sha256', $request->getContent(), getenv('WEBHOOK_SECRET')), (string) $request->header('X-Signature')), 401);
        $subscription = $request->validate(['data.id' => 'required|string', 'data.status' => 'required|string'])['data'];
        $workspace = Workspace::where('subscription_id', $subscription['id'])->firstOrFail();
        DB::transaction(function () use ($workspace, $subscription) {
            $workspace = $workspace->locked();
            // Fetched under the lock, so that the last writer has the latest state.
            if (FIXED) $subscription = $this->provider()->get($subscription['id'])->throw()->json();
            $workspace->update(['plan' => $subscription['status'] === 'active' ? 'pro' : 'free']);
        }, 3);
        return ['received' => true];
    }
}
