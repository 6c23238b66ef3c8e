import { OrreryError } from '#protocol/errors.ts';

/** A function, its inputs or its outputs cannot be used as they are. */
export const refusal = (reason: string): OrreryError => new OrreryError('function-refused', { reason });
