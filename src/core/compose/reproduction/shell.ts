/** Writes text as words of a POSIX shell. Pure. */

/** No text of a script can hold this character, so it sets the variables in a text apart. */
export const MARKER = '\0';

export const quote = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** As `word`, but easier to read for SQL, which has many single quotes. */
export const doubleQuote = (text: string): string =>
  `"${text
    .split(MARKER)
    .map((part, index) => (index % 2 === 1 ? `\${${part}}` : part.replaceAll(/["$`\\]/g, '\\$&')))
    .join('')}"`;

export const variable = (name: string): string => `${MARKER}${name}${MARKER}`;

/** Only what `variable` has returned is expanded. */
export const word = (text: string): string =>
  text
    .split(MARKER)
    .map((part, index) => (index % 2 === 1 ? `"$${part}"` : part && quote(part)))
    .join('') || "''";

export const comment = (text: string): string => `# ${text.replaceAll(/\p{Cc}/gu, ' ')}`;

/** `prefix` keeps it apart from the variables of the shell. */
export const variableName = (prefix: string, text: string): string =>
  `${prefix}_${text.toUpperCase().replaceAll(/[^A-Z\d]+/g, '_')}`;
