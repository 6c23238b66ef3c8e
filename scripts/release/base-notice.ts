/** The licence notice of an offline base image, which contains libraries from the system that built it. */
import { parseEnv } from 'node:util';

const SOURCE_URLS: Readonly<Record<string, string>> = {
  debian: 'https://sources.debian.org/src',
  ubuntu: 'https://launchpad.net/ubuntu/+source',
};

/**
 * @param osRelease the text of /etc/os-release
 * @param sources the libraries' source packages as `name/version`; empty where dpkg does not know them
 */
export function baseNotice(architecture: string, osRelease: string, sources: readonly string[]): string {
  const { ID = '', PRETTY_NAME = 'Linux', HOME_URL = 'its distributor' } = parseEnv(osRelease);
  const url = SOURCE_URLS[ID];
  const locations = url && sources.length > 0 ? sources.map((source) => `${url}/${source}`) : [HOME_URL];
  return `The base image for ${architecture} (containers/base in the application's files) contains Node.js (MIT) and, as
replaceable shared libraries, the GNU C library (LGPL-2.1-or-later) and the GCC runtime libraries (GPL-3.0 with the
GCC Runtime Library Exception), unchanged from ${PRETTY_NAME}. Their sources are available from:
${locations.join('\n')}
`;
}
