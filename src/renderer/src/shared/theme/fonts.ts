/**
 * Bundled fonts, limited to the Latin and Greek subsets that the translations and formulas need. They are loaded as
 * separate files, because the bundler would inline small fonts as `data:` URLs, which the Content Security Policy
 * forbids.
 */
import interGreek from '@fontsource-variable/inter/files/inter-greek-wght-normal.woff2?no-inline';
import interLatinExt from '@fontsource-variable/inter/files/inter-latin-ext-wght-normal.woff2?no-inline';
import interLatin from '@fontsource-variable/inter/files/inter-latin-wght-normal.woff2?no-inline';
import monoGreek from '@fontsource-variable/jetbrains-mono/files/jetbrains-mono-greek-wght-normal.woff2?no-inline';
import monoLatinExt from '@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-ext-wght-normal.woff2?no-inline';
import monoLatin from '@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-wght-normal.woff2?no-inline';

const GREEK = 'U+0370-0377,U+037A-037F,U+0384-038A,U+038C,U+038E-03A1,U+03A3-03FF';
const LATIN_EXT =
  'U+0100-02BA,U+02BD-02C5,U+02C7-02CC,U+02CE-02D7,U+02DD-02FF,U+0304,U+0308,U+0329,U+1D00-1DBF,U+1E00-1E9F,U+1EF2-1EFF,U+2020,U+20A0-20AB,U+20AD-20C0,U+2113,U+2C60-2C7F,U+A720-A7FF';
const LATIN =
  'U+0000-00FF,U+0131,U+0152-0153,U+02BB-02BC,U+02C6,U+02DA,U+02DC,U+0304,U+0308,U+0329,U+2000-206F,U+20AC,U+2122,U+2191,U+2193,U+2212,U+2215,U+FEFF,U+FFFD';

/** Registers the fonts; each is fetched on first use. */
export function installFonts(): void {
  const add = (family: string, weight: string, files: Record<string, string>): void => {
    for (const [unicodeRange, file] of Object.entries(files))
      document.fonts.add(new FontFace(family, `url(${file})`, { weight, unicodeRange, display: 'swap' }));
  };
  add('Inter Variable', '100 900', { [GREEK]: interGreek, [LATIN_EXT]: interLatinExt, [LATIN]: interLatin });
  add('JetBrains Mono Variable', '100 800', { [GREEK]: monoGreek, [LATIN_EXT]: monoLatinExt, [LATIN]: monoLatin });
}
