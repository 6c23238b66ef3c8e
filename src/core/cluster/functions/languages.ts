/** What a file is, by its name. */
import type { FunctionLanguage } from '#protocol/functions.ts';

export function languageOf(file: string): FunctionLanguage {
  if (/\.[cm]?[jt]s$/i.test(file)) return 'javascript';
  return /\.py$/i.test(file) ? 'python' : 'executable';
}

/** Code, or a list of dependencies. */
export const isSourceFile = (file: string): boolean =>
  languageOf(file) !== 'executable' || /(?:^|\/)(?:package(?:-lock)?\.json|requirements\.txt|Dockerfile)$/.test(file);
