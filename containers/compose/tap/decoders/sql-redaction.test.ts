/** No value may leave the tap in a statement or a name, however it is quoted and wherever the text is truncated. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { SqlDialect } from './sql-redaction.ts';
import { Query } from './sql.ts';

const queryOf = (sql: string, dialect: SqlDialect): Query => new Query(Buffer.from(sql), dialect);

test.each<[SqlDialect, string, string | null]>([
  [
    'mysql',
    "SELECT v FROM wp_options\n WHERE name = 'home' LIMIT 1",
    'SELECT v FROM wp_options WHERE name = ? LIMIT ?',
  ],
  ['mysql', 'SELECT `a` FROM t1 WHERE b = "x" # why', 'SELECT `a` FROM t1 WHERE b = ?'],
  ['mysql', "UPDATE t SET a = 'it\\'s', b = 2", 'UPDATE t SET a = …'],
  ['mysql', "INSERT INTO t VALUES (1, 'a'), (0x1f, NULL)", 'INSERT INTO t VALUES (?, …), …'],
  [
    'postgres',
    'SELECT "a" FROM t WHERE b IN ($1, $2) AND c = $x$it\'s$x$ /* a /* b */ c */',
    'SELECT "a" FROM t WHERE b IN (?, …) AND c = ?',
  ],
  ['postgres', `SELECT ${'a_long_column, '.repeat(9)}b FROM t WHERE ok = true`, 'SELECT … FROM t WHERE ok = ?'],
  ['postgres', 'SET app.name = ada', null],
  ['postgres', 'SELECT 1; LISTEN ada', 'SELECT ?'],
])('%s: %j is shown as %j', (dialect, sql, statement) => expect(queryOf(sql, dialect).statement).toBe(statement));

/** Every value and comment contains `Z` or `7`, and the rest of the query contains neither. */
const content = fc
  .array(
    fc.constantFrom(
      'Z',
      ' FROM Z ',
      "'",
      '"',
      '`',
      '\\',
      '$$',
      '$a$',
      '--',
      '-- ',
      '#',
      '/*',
      '*/',
      '\n',
      '\r',
      ' ',
      'é',
      ';',
    ),
    { maxLength: 8 },
  )
  .map((parts) => `Z${parts.join('')}`);
const doubled = (quote: string) => (text: string) => quote + text.replaceAll(quote, quote + quote) + quote;
const escaped = (quote: string) => (text: string) =>
  quote + text.replaceAll('\\', '\\\\').replaceAll(quote, `\\${quote}`) + quote;
const withoutDelimiters = (text: string): string => text.replaceAll(/[*/]/g, '');
const number = fc.constantFrom('7', '-7.7', '.7', '7e7', '7E-7', '0x7f', '7_777');

const ENCODINGS: Record<string, [SqlDialect, ((text: string) => string)[]]> = {
  'PostgreSQL with standard strings': [
    'postgres',
    [
      doubled("'"),
      (text) => `E${escaped("'")(text)}`,
      (text) => `U&${doubled("'")(text)}`,
      (text) => `$b$${text}$b$`,
      (text) => `$é$${text}$é$`,
      (text) => `$$${text.replaceAll('$', '')}$$`,
      (text) => `/* ${withoutDelimiters(text)} /* Z */ Z */`,
      (text) => `--${text.replaceAll(/[\n\r]/g, '')}\r`,
    ],
  ],
  'PostgreSQL with backslash escapes': ['postgres', [escaped("'")]],
  MySQL: [
    'mysql',
    [
      escaped("'"),
      escaped('"'),
      (text) => `_binary${escaped("'")(text)}`,
      (text) => `a--${escaped("'")(text)}`,
      (text) => `#${text.replaceAll('\n', '')}\n`,
      (text) => `--- ${text.replaceAll('\n', '')}\n`,
      (text) => `/* /* ${withoutDelimiters(text)} */`,
      (text) => `/*!50000 ${escaped("'")(text)} */`,
    ],
  ],
  'MySQL without backslash escapes': ['mysql', [doubled("'"), doubled('"')]],
};

test.each(Object.entries(ENCODINGS))('%s: no value or comment is shown', (_, [dialect, encodings]) => {
  const quoted = fc.tuple(content, fc.constantFrom(...encodings)).map(([text, encode]) => encode(text));
  const separator = fc.constantFrom(',', ' FROM ', ' = ', ' a$b$ ', '||', ' INTO t1 ', '\n');
  const body = fc.array(fc.tuple(fc.oneof(quoted, quoted, number), separator), { minLength: 1, maxLength: 6 });
  fc.assert(
    fc.property(body, fc.nat(300), (parts, capturedBytes) => {
      const sql = Buffer.from(`SELECT ${parts.flat().join('')}`);
      for (const captured of [sql, sql.subarray(0, capturedBytes)]) {
        const { name, statement } = new Query(captured, dialect);
        expect(`${name} ${statement}`).not.toMatch(/[Z7]/);
      }
    }),
    { numRuns: 2_000 },
  );
});
