<?php
namespace App;

use Illuminate\Support\Facades\{Auth, Route};

Auth::viaRequest('access-token', fn ($request) => AccessToken::where('digest', hash('sha256', (string) $request->bearerToken()))
    ->where('expires_at', '>', now())->first()?->user);

Route::middleware('throttle:600,1')->group(function () {
    Route::post('register', [AuthController::class, 'register']);
    Route::post('login', [AuthController::class, 'login']);
});
Route::post('webhooks/billing', [BillingController::class, 'webhook']);
Route::middleware(['auth', 'bindings'])->group(function () {
    Route::post('logout', [AuthController::class, 'logout']);
    Route::post('workspaces', [WorkspaceController::class, 'store']);
    Route::prefix('workspaces/{workspace:slug}')->group(function () {
        Route::get('', [WorkspaceController::class, 'show']);
        Route::post('members', [WorkspaceController::class, 'addMember']);
        Route::get('claims', [ClaimController::class, 'index']);
        Route::post('claims', [ClaimController::class, 'store']);
        Route::post('exports', [ExportController::class, 'store']);
        Route::put('subscription', [BillingController::class, 'subscribe']);
        Route::delete('subscription', [BillingController::class, 'unsubscribe']);
    });
    Route::get('claims/{claim:uuid}', [ClaimController::class, 'show']);
    Route::patch('claims/{claim:uuid}', [ClaimController::class, 'update']);
    Route::post('claims/{claim:uuid}/approve', [ClaimController::class, 'approve']);
    Route::post('claims/{claim:uuid}/cancel', [ClaimController::class, 'cancel']);
    Route::get('exports/{export}', [ExportController::class, 'show']);
});
