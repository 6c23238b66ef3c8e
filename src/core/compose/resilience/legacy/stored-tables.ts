/** The evidence of the audit and of races under traffic, as plain tables. Pure. */
import type { Text } from '../../../shared/texts.ts';
import { formatRoundedMs } from '../message.ts';
import type { Proof, RaceProof, WriteStrip } from './stored-results.ts';

export type StoredTable = { title: string; head: string[]; rows: string[][] };
type Translate = (text: Text, values?: Record<string, string | number>) => string;

const TEXTS = {
  writes: ['Each {request}, as counted', 'Chaque {request}, selon le comptage', 'Cada {request}, según el recuento'],
  acknowledged: ['Acknowledged', 'Acquittées', 'Confirmadas'],
  failed: ['Failed', 'En échec', 'Fallidas'],
  response: ['Response', 'Réponse', 'Respuesta'],
  count: ['Writes', 'Écritures', 'Escrituras'],
  first: ['First', 'Première', 'Primera'],
  place: [
    '{store}: {name} (normally ×{copies})',
    '{store}: {name} (normalement ×{copies})',
    '{store}: {name} (normalmente ×{copies})',
  ],
  totals: ['Counted in total', 'Compté au total', 'Contado en total'],
  stored: ['Stored', 'Stockées', 'Guardadas'],
  race: [
    '{place} holds {atOnce} of two simultaneous {request}, but {inTurn} when they are sent in turn',
    '{place} contient {atOnce} de deux {request} simultanés, mais {inTurn} quand ils se suivent',
    '{place} contiene {atOnce} de dos {request} simultáneos, pero {inTurn} cuando se envían por turno',
  ],
  at: ['At', 'À', 'En'],
  strip: [
    'Cutting each call of {request} on {from} → {to}',
    'Coupure de chaque appel de {request} sur {from} → {to}',
    'Corte de cada llamada de {request} en {from} → {to}',
  ],
  call: ['Call', 'Appel', 'Llamada'],
  result: ['Result', 'Résultat', 'Resultado'],
  unsafe: ['Unsafe', 'Dangereux', 'Inseguro'],
  fails: ['Fails cleanly', 'Échoue proprement', 'Falla limpiamente'],
  harmless: ['Harmless', 'Sans effet', 'Inofensivo'],
  uncut: ['Not tested', 'Non testé', 'Sin probar'],
} satisfies Record<string, Text>;

/** One row for all writes that fared the same. */
function writesTable({ request, destinations, writes }: Proof, t: Translate): StoredTable {
  const fateOf = ({ status, isAcknowledged, stored, states }: Proof['writes'][number]): string[] => [
    `${t(isAcknowledged ? TEXTS.acknowledged : TEXTS.failed)} (${status ?? '–'})`,
    ...stored.map((count, index) => `×${count} ${states?.[index] ?? ''}`.trim()),
  ];
  const groups = [...Map.groupBy(writes, (write) => JSON.stringify(fateOf(write))).values()];
  return {
    title: t(TEXTS.writes, { request }),
    head: [t(TEXTS.count), t(TEXTS.first), t(TEXTS.response), ...destinations.map((one) => t(TEXTS.place, one))],
    rows: groups.flatMap(([first, ...others]) =>
      first ? [[String(others.length + 1), first.mark ?? '–', ...fateOf(first)]] : [],
    ),
  };
}

const totalsTable = ({ request, totals }: Proof, t: Translate): StoredTable => ({
  title: t(TEXTS.totals),
  head: [request, t(TEXTS.acknowledged), t(TEXTS.failed), t(TEXTS.stored)],
  rows: totals.map(({ store, name, acknowledged, failed, stored }) =>
    [`${store}: ${name}`, acknowledged, failed, stored].map(String),
  ),
});

/** The calls and responses of both requests, in the order of time. */
export function raceTable({ request, place, stored, sides }: RaceProof, t: Translate): StoredTable {
  const steps = sides.flatMap(({ calls, status, endMs }, side) =>
    [...calls, { atMs: endMs, name: `→ ${status ?? '–'}` }].map(({ atMs, name }) => ({ side, atMs, name })),
  );
  return {
    title: t(TEXTS.race, { request, place, ...stored }),
    head: [t(TEXTS.at), ...sides.map(({ mark }) => `${request} ${mark ?? ''}`.trim())],
    rows: steps
      .toSorted((a, b) => a.atMs - b.atMs)
      .map(({ side, atMs, name }) => [
        formatRoundedMs(atMs),
        ...sides.map((_, column) => (column === side ? name : '')),
      ]),
  };
}

export const stripTable = ({ request, from, to, calls }: WriteStrip, t: Translate): StoredTable => ({
  title: t(TEXTS.strip, { request, from, to }),
  head: [t(TEXTS.call), t(TEXTS.result), t(TEXTS.count)],
  rows: calls.map(({ name, result, count, total }) => [name, t(TEXTS[result]), total > 0 ? `${count}/${total}` : '']),
});

/** Empty for the weak spots that today's runs find. */
export const storedTables = ({ proof, race }: { proof?: Proof; race?: RaceProof }, t: Translate): StoredTable[] =>
  [
    proof?.destinations.length ? writesTable(proof, t) : [],
    proof?.totals.length ? totalsTable(proof, t) : [],
    race ? raceTable(race, t) : [],
  ].flat();
