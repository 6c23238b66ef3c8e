/** The colours of a sequence diagram. Their names and values are those of the window's design tokens. */

export const COLOURS = {
  raised: { light: '#ffffff', dark: '#1a1e24' },
  hover: { light: '#eceef1', dark: '#20252c' },
  line: { light: '#dde0e5', dark: '#242a32' },
  'line-strong': { light: '#b4bcc6', dark: '#3a434f' },
  text: { light: '#1b2026', dark: '#dde2e8' },
  dim: { light: '#57616d', dark: '#95a0ad' },
  accent: { light: '#1d5dc2', dark: '#6ea8ff' },
  'accent-soft': { light: '#e3ecfa', dark: '#17263d' },
  ok: { light: '#0b7567', dark: '#3fc8b4' },
  'ok-soft': { light: '#dcf1ee', dark: '#12292a' },
  retry: { light: '#8c5a00', dark: '#efb23a' },
  'retry-soft': { light: '#fbf0d9', dark: '#2c2413' },
  error: { light: '#c02b2b', dark: '#ff7272' },
  'error-soft': { light: '#fbe6e6', dark: '#321a1c' },
  unknown: { light: '#6b46c1', dark: '#b89bf7' },
} as const;

export type ColourName = keyof typeof COLOURS;

/** Resolves a colour: to a CSS variable in the window, and to a fixed value in exported files. */
export type Palette = (name: ColourName) => string;
