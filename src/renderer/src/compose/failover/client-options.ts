/** Parses options typed as `w=1, journal=false`. Returns null if any of them lacks a name or a value. */
export function parseClientOptions(text: string): Record<string, string> | null {
  const options = text.replaceAll(/\s*=\s*/g, '=').match(/[^\s,;&]+/g) ?? [];
  const pairs = options.flatMap((option): [string, string][] => {
    const [, name, value] = /^([^=]+)=(.+)$/.exec(option) ?? [];
    return name === undefined || value === undefined ? [] : [[name, value]];
  });
  return pairs.length === options.length ? Object.fromEntries(pairs) : null;
}
