/** Runs the weather mirror in an exported cluster, which has no panel to run it. */
import { redactedDatabase } from './mirror-plan.ts';
import { WeatherMirror } from './weather-mirror.ts';

const REPORT_INTERVAL_MS = 1_000;
/** `EX_CONFIG` in sysexits.h, as for a node. */
const EXIT_BAD_CONFIG = 78;

const { ORRERY_CLUSTER: cluster, ORRERY_HEADNODE_URL: headnode, ORRERY_POSTGRES_URL: url = '' } = process.env;
if (cluster === undefined || headnode === undefined || redactedDatabase(url) === null) {
  process.stderr.write('bad-config: set ORRERY_CLUSTER, ORRERY_HEADNODE_URL and ORRERY_POSTGRES_URL (postgres://…)\n');
  process.exit(EXIT_BAD_CONFIG);
}

const mirror = new WeatherMirror({ cluster: () => ({ cluster, endpoints: { headnode } }), nowMs: Date.now });
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => process.exit(0));

let lastReport = '';
setInterval(() => {
  const { state, database, mirrored, trouble, leftOut } = mirror.status;
  const level = trouble === null && leftOut === null ? 'info' : 'warn';
  const problems = Object.entries({ trouble, leftOut }).flatMap(([name, value]) =>
    value === null ? [] : [`${name}=${JSON.stringify(value)}`],
  );
  const report = [level, 'mirror', state, `database=${database}`, `mirrored=${mirrored}`, ...problems].join(' ');
  if (report !== lastReport) process.stdout.write(`${new Date().toISOString()} ${report}\n`);
  lastReport = report;
}, REPORT_INTERVAL_MS);
await mirror.use(url);
