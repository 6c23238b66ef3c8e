/**
 * Gives derived data a stable identity. A store selector returns the data as a JSON string, which compares by value,
 * and this hook parses it. Components then re-render, and memos recompute, only when the content changes.
 */
import { useMemo } from 'react';

export function useParsed<T>(json: string): T {
  return useMemo(() => JSON.parse(json) as T, [json]);
}
