/** Gives the guide the window's theme. Both have the same origin, so it is read from the window's cached settings. */

const SETTINGS_KEY = 'orrery.settings';

function chosenTheme(): unknown {
  try {
    return (JSON.parse(localStorage.getItem(SETTINGS_KEY) ?? '{}') as { theme?: unknown }).theme;
  } catch {
    // Storage may be unavailable in private browsing.
    return undefined;
  }
}

export function followTheme(): void {
  const system = matchMedia('(prefers-color-scheme: dark)');
  const apply = (): void => {
    const theme = chosenTheme();
    const isDark = theme === 'dark' || (theme !== 'light' && system.matches);
    document.documentElement.dataset['theme'] = isDark ? 'dark' : 'light';
  };
  apply();
  system.addEventListener('change', apply);
  addEventListener('storage', apply);
}
