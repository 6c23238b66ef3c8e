/** Finds the suggested settings that a service's source files have already. Pure. */
import { entriesOf, type Identification } from './settings.ts';

const TIMEOUT = /\{(\d+)m?s(?:toconnect)?\}/g;

const compact = (text: string): string => text.toLowerCase().replaceAll(/[\s'"]/g, '');

/** A timeout counts as set only if it is no longer than the suggested one. Zero usually turns it off. */
function contains(source: string, clause: string): boolean {
  const limits = [...clause.matchAll(TIMEOUT)].map(([, limit]) => Number(limit));
  const literals = clause.split(TIMEOUT).filter((_, index) => index % 2 === 0);
  const pattern = literals.map((literal) => literal.replaceAll(/\W/g, '\\$&')).join(String.raw`([\d_]+)(?![\d_*])`);
  return [...source.matchAll(new RegExp(pattern, 'g'))].some(([, ...values]) =>
    values
      .map((value) => Number(value.replaceAll('_', '')))
      .every((value, index) => value > 0 && value <= (limits[index] ?? 0)),
  );
}

/** The `code` of each of the caller's settings whose parts all stand in one of the files, outside comments. */
export function presentSettings(caller: Identification, files: readonly string[]): string[] {
  const sources = files.map((text) => compact(text.replaceAll(/^[ \t]*(?:#|\/\/|\/?\*).*/gm, '')));
  return entriesOf(caller)
    .flatMap(({ settings }) => settings.map(({ code }) => code))
    .filter((code) =>
      sources.some((source) =>
        compact(code)
          .split(/[;,&]/)
          .every((clause) => contains(source, clause)),
      ),
    );
}
