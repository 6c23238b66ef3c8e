import type { RunKind } from './kind.ts';

/** The `echo` task returns its payload. It does no work, so its latency measures the system's overhead. */
export const echo: RunKind<string> = (payload) => ({ ok: true, result: payload });
