/** Configuration of the installers: `npm run package -- --linux deb`, `--win` or `--mac`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const { devDependencies, author } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
const { GITHUB_REPOSITORY, ELECTRON_DIST } = process.env;
const certificate = process.platform === 'win32' ? process.env.WIN_CSC_LINK : process.env.CSC_LINK;
const isAdHocSigned = process.platform === 'darwin' && !certificate;
/**
 * Only signed packages check for updates, in the repository that built them. Without a signature, whoever controls the
 * URL could supply an update.
 */
const [owner, repo] = certificate && GITHUB_REPOSITORY ? GITHUB_REPOSITORY.split('/') : [];
const publish = owner && repo ? [{ provider: 'github', owner, repo, releaseType: 'draft' }] : null;

/** A Debian package needs a maintainer address: the repository owner's, or a reserved invalid one (RFC 2606). */
const contact = GITHUB_REPOSITORY
  ? `${GITHUB_REPOSITORY.split('/')[0]}@users.noreply.github.com`
  : 'orrery@localhost.invalid';

/**
 * The files of the application on `platform`; electron-builder's macro of that name is the machine that builds. Patterns
 * outside a `filter` cannot include anything of node_modules.
 */
const filesFor = (platform) => [
  {
    filter: [
      'out/**',
      '!out/{.built-from,.bundled}',
      'package.json',
      'examples/**',
      'build/icons/{32x32,512x512}.png',
      'containers/Dockerfile',
      'containers/base/**',
      'containers/cluster/runner/runner.py',
      // All packages are bundled into out/, but for the one with native code.
      '!**/node_modules/**',
      'node_modules/better-sqlite3/{package.json,LICENSE,lib/**}',
      `node_modules/better-sqlite3/prebuilds/${platform}-\${arch}.node`,
    ],
  },
  // The base of the image, which needs no network (scripts/release/offline-base.ts).
  { from: 'build/base', to: 'containers/base', filter: ['linux-*'] },
];

export default {
  appId: 'dev.orrery.panel',
  productName: 'Orrery',
  executableName: 'orrery',
  artifactName: 'orrery-${version}-${os}-${arch}.${ext}',
  directories: { output: 'dist', buildResources: 'build' },
  electronVersion: devDependencies.electron,
  ...(ELECTRON_DIST && { electronDist: ELECTRON_DIST }),
  // better-sqlite3 has Node-API prebuilds; a rebuild would download headers.
  npmRebuild: false,
  electronFuses: {
    runAsNode: false,
    // On macOS the key is in the Keychain, which prompts for a password whenever an ad hoc signature changes.
    enableCookieEncryption: !isAdHocSigned,
    enableNodeOptionsEnvironmentVariable: false,
    enableNodeCliInspectArguments: false,
    enableEmbeddedAsarIntegrityValidation: true,
    onlyLoadAppFromAsar: true,
    loadBrowserProcessSpecificV8Snapshot: false,
    grantFileProtocolExtraPrivileges: false,
    // Changing fuses invalidates Electron's signature, and electron-builder does not sign in pull requests.
    resetAdHocDarwinSignature: isAdHocSigned,
  },
  asarUnpack: ['**/better-sqlite3/prebuilds/**'],
  extraResources: [{ from: 'dist/licences.txt', to: 'licences.txt' }],
  fileAssociations: [
    {
      ext: 'orrery',
      name: 'Orrery recording',
      description: 'A recorded run of a cluster',
      mimeType: 'application/x-orrery-recording',
      role: 'Viewer',
    },
  ],
  protocols: [{ name: 'Orrery link', schemes: ['orrery'] }],
  // Debian packages need a homepage: the repository, or the installed documentation.
  extraMetadata: {
    homepage: GITHUB_REPOSITORY ? `https://github.com/${GITHUB_REPOSITORY}` : 'file:///usr/share/doc/orrery/',
  },
  // Needs no FUSE 2, which Ubuntu has not installed since 22.04.
  toolsets: { appimage: '1.0.3' },
  linux: {
    files: filesFor('linux'),
    // Packages for Linux carry no signature that an updater could check.
    publish: null,
    target: ['AppImage', 'deb'],
    icon: 'build/icons',
    category: 'Development',
    maintainer: `${author} <${contact}>`,
    vendor: 'The Orrery authors',
    synopsis: 'Lab for distributed systems',
    description:
      'Launches a real cluster of containers on this machine, shows it alive, loads it, breaks it on purpose and measures what that does.',
    syncDesktopName: true,
    desktop: {
      entry: {
        Keywords: 'distributed;cluster;containers;simulation;education;',
        StartupWMClass: 'Orrery',
      },
    },
  },
  deb: {
    packageCategory: 'education',
    afterInstall: 'dist/after-install.tpl',
    afterRemove: 'dist/after-remove.tpl',
    // electron-builder's defaults, the other libraries that Chromium loads, and the glibc that better-sqlite3 needs.
    depends: [
      'libasound2 | libasound2t64',
      'libc6 (>= 2.34)',
      'libdrm2',
      'libgbm1',
      'libgtk-3-0 | libgtk-3-0t64',
      'libnotify4',
      'libnss3',
      'libxss1',
      'libxtst6',
      'xdg-utils',
      'libatspi2.0-0 | libatspi2.0-0t64',
      'libuuid1',
      'libsecret-1-0',
    ],
    recommends: ['docker.io | docker-ce | podman-docker', 'libappindicator3-1'],
    fpm: [
      `--before-remove=${path.join(root, 'build/linux/before-remove.sh')}`,
      `${path.join(root, 'build/linux/orrery')}=/opt/Orrery/bin/orrery`,
      `${path.join(root, 'build/linux/copyright')}=/usr/share/doc/orrery/copyright`,
      `${path.join(root, 'dist/changelog.gz')}=/usr/share/doc/orrery/changelog.gz`,
      `${path.join(root, 'build/linux/lintian-overrides')}=/usr/share/lintian/overrides/orrery`,
    ],
  },
  win: {
    files: filesFor('win32'),
    target: ['nsis'],
    icon: 'build/icon.ico',
    // installer.nsh adds bin to the PATH.
    extraFiles: [{ from: 'build/windows/orrery.cmd', to: 'bin/orrery.cmd' }],
  },
  nsis: { oneClick: false, perMachine: false, include: 'build/windows/installer.nsh' },
  mac: {
    files: filesFor('darwin'),
    target: [
      { target: 'dmg', arch: ['x64', 'arm64'] },
      { target: 'zip', arch: ['x64', 'arm64'] },
    ],
    icon: 'build/icon.icns',
    // Required since Electron 44.
    minimumSystemVersion: '13.0',
    category: 'public.app-category.education',
    // Apple silicon requires a signature. An ad hoc one cannot use the hardened runtime.
    ...(certificate ? { hardenedRuntime: true } : { hardenedRuntime: false, identity: '-' }),
    entitlementsInherit: 'build/entitlements.mac.plist',
    entitlements: 'build/entitlements.mac.plist',
  },
  publish,
};
