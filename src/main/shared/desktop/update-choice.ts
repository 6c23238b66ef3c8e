/** Decides whether to announce a new version. Nothing is ever downloaded or installed without consent. */

export type UpdateSettings = {
  /** `off`: never check automatically. */
  mode: 'notify' | 'off';
  /** The release line that this installation is pinned to, such as `1.2`; null for any. */
  line: string | null;
  /** The version that the user has chosen to skip. */
  skipped: string | null;
};

const VERSION = /^\d+\.\d+\.\d+$/;

export function readUpdateSettings(settings: Readonly<Record<string, unknown>>): UpdateSettings {
  const { 'updates.mode': mode, 'updates.line': line, 'updates.skipped': skipped } = settings;
  return {
    mode: mode === 'off' ? 'off' : 'notify',
    line: typeof line === 'string' && /^\d+\.\d+$/.test(line) ? line : null,
    skipped: typeof skipped === 'string' ? skipped : null,
  };
}

/**
 * Whether to announce version `offered`. It must be a stable release that is newer than `current`. If the installation
 * is pinned to a release line, the version must belong to that line.
 */
export function isWorthOffering(settings: UpdateSettings, current: string, offered: string): boolean {
  const { mode, line, skipped } = settings;
  if (mode === 'off' || offered === skipped) return false;
  if (line !== null && lineOf(offered) !== line) return false;
  return VERSION.test(offered) && VERSION.test(current) && offered.localeCompare(current, 'en', { numeric: true }) > 0;
}

/** Returns a version's release line (major.minor): `1.2` for `1.2.3`. */
export const lineOf = (version: string): string => version.split('.').slice(0, 2).join('.');
