import type { ErrorCode } from '#protocol/errors.ts';

/** The templates of each error code, with the placeholders of the English ones in the error table. */
export type ErrorTranslations = Record<ErrorCode, Record<'fr' | 'es', [what: string, todo: string]>>;
