import type { ErrorCode } from '#protocol/errors.ts';

/** The templates of each error code, with those placeholders of the English ones that are no prose. */
export type ErrorTranslations = Record<ErrorCode, Record<'fr' | 'es', [what: string, todo: string]>>;
