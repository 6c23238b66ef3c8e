<?php
namespace App;

use Illuminate\Support\Facades\Http;

class GenerateExport implements \Illuminate\Contracts\Queue\ShouldQueue
{
    use \Illuminate\Foundation\Bus\Dispatchable, \Illuminate\Queue\InteractsWithQueue, \Illuminate\Bus\Queueable;

    public function __construct(public int $exportId) {}

    public function handle(): void
    {
        $pending = fn () => Export::whereKey($this->exportId)->whereNull('generated_at');
        $claimed = $pending()->where(function ($query) {
            $query->where('is_running', false);
            if (FIXED) $query->orWhere('started_at', '<', now()->subSeconds(4));
        })->update(['is_running' => true, 'started_at' => now()]);
        if (!$claimed) {
            if (FIXED && $pending()->exists()) $this->release(2);
            return;
        }
        try {
            $claims = Export::findOrFail($this->exportId)->workspace->claims()->where('status', 'approved')->get(['title', 'cents']);
            $document = Http::timeout(3)->post('http://renderer:8000/render', $claims->toArray())->throw()->body();
            $pending()->update(['document' => $document, 'generated_at' => now(), 'is_running' => false]);
        } catch (\Throwable $error) {
            $pending()->update(['is_running' => false]);
            throw $error;
        }
    }
}
