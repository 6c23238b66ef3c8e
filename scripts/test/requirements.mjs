// Requirements of some tests beyond Node and npm, each with a check and a remedy.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** Where scripts/ci-setup.sh starts Podman's API. */
export const PODMAN_SOCKET = '/run/orrery-podman.sock';
/** The major versions of Node that scripts/ci-setup.sh installs, each with its own npm. */
export const STOCK_NODES = [18, 20, 22, 24];
export const stockNodeFolder = (major) => `/opt/orrery-tests/node-${major}/bin`;

const answers = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;

/** Keyed by the tag that the tests carry. */
export const REQUIREMENTS = {
  chromium: {
    // test.mjs sets the variable when it has found or downloaded a browser.
    present: () => Boolean(process.env.ORRERY_CHROMIUM),
    remedy: 'install Chromium or Chrome, or set ORRERY_CHROMIUM',
  },
  podman: { present: () => existsSync(PODMAN_SOCKET), remedy: 'run scripts/ci-setup.sh, which starts Podman' },
  docker: {
    present: () => answers('docker', 'version', '--format', '{{.Server.Version}}'),
    remedy: 'start a Docker engine (Docker Desktop, or Debian’s docker.io)',
  },
  'second-engine': {
    present: () =>
      answers(
        'sh',
        '-c',
        'command -v dockerd && command -v ip && command -v nsenter && { [ "$(id -u)" = 0 ] || sudo -n true; }',
      ),
    remedy: 'install docker.io, iproute2 and util-linux, and be root or use sudo without a password',
  },
  cgroups: {
    present: () => {
      const { status, stdout } = spawnSync('docker', ['info', '--format', '{{.CgroupDriver}}'], { encoding: 'utf8' });
      return status === 0 && stdout.trim() !== 'none';
    },
    remedy: 'use a Docker engine that can limit containers (rootless Docker needs cgroups v2)',
  },
  strace: { present: () => answers('strace', '-V'), remedy: 'install strace' },
  python: {
    present: () => answers('/usr/bin/python3', '-c', 'import flask, requests'),
    remedy: 'install Python with Flask and Requests (python3-flask, python3-requests)',
  },
  'python-clients': {
    present: () => answers('/usr/bin/python3', '-c', 'import flask, gunicorn, psycopg2, redis, requests'),
    remedy: 'install the usual clients of Python (python3-flask, -gunicorn, -psycopg2, -redis, -requests)',
  },
  'real-apps': {
    present: () => answers('docker', 'image', 'inspect', 'debian-real-apps:test'),
    remedy: 'install mmdebstrap, and run e2e/compose/real-apps/build-image.sh as root',
  },
  procps: { present: () => answers('ps', '-A'), remedy: 'install procps' },
  namespaces: {
    present: () => answers('unshare', '--user', '--map-root-user', '--mount', 'true'),
    remedy: 'allow user namespaces, which only Linux has',
  },
  curl: { present: () => answers('curl', '--version'), remedy: 'install curl' },
  jq: { present: () => answers('jq', '--version'), remedy: 'install jq' },
  postgres: {
    present: () => answers('sh', '-c', 'command -v initdb || ls /usr/lib/postgresql/*/bin/initdb'),
    remedy: 'install PostgreSQL (postgresql)',
  },
  etcd: { present: () => answers('etcd', '--version'), remedy: 'install etcd (etcd-server)' },
  redis: { present: () => answers('redis-server', '--version'), remedy: 'install Redis (redis-server)' },
  mysql: {
    present: () => existsSync('/opt/orrery-tests/mysql/bin/mysqld'),
    remedy: 'install micromamba or conda, and run scripts/ci-setup.sh',
  },
  mongodb: {
    present: () => existsSync('/opt/orrery-tests/mongodb/bin/mongod'),
    remedy: 'install micromamba or conda, and run scripts/ci-setup.sh',
  },
  kubernetes: {
    present: () =>
      ['/opt/orrery-tests/kubernetes/bin/kubelet', '/usr/lib/cni/bridge', '/usr/bin/docker-registry'].every(existsSync),
    remedy: 'install micromamba or conda, and run scripts/ci-setup.sh',
  },
  registry: {
    present: () => answers('npm', 'ping', '--fetch-retries=0', '--fetch-timeout=5000') && answers('git', '--version'),
    remedy: 'let npm reach its registry, and install git',
  },
  'stock-node': {
    present: () => STOCK_NODES.every((major) => existsSync(`${stockNodeFolder(major)}/npm`)),
    remedy: 'install micromamba or conda, and run scripts/ci-setup.sh',
  },
  nsis: { present: () => answers('makensis', '-VERSION'), remedy: 'install nsis' },
  'debian-packages': {
    present: () => answers('sh', '-c', 'command -v dpkg-deb && command -v fakeroot && command -v lintian'),
    remedy: 'install dpkg-dev, fakeroot and lintian',
  },
};

export const missingRequirements = (tags) => tags.filter((tag) => !REQUIREMENTS[tag].present());
