/** How a file holds inputs, by its name. */
export function inputFormatOf(file: string): 'json-lines' | 'json' | 'table' | 'lines' {
  if (/\.(?:jsonl|ndjson)$/i.test(file)) return 'json-lines';
  if (/\.json$/i.test(file)) return 'json';
  return /\.[ct]sv$/i.test(file) ? 'table' : 'lines';
}
