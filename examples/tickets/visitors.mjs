/** Simulates visitors, who look at the programme up to ten times per second. */
import { setTimeout as delay } from 'node:timers/promises';

process.on('SIGTERM', () => process.exit());

for (;;) {
  try {
    const response = await fetch('http://web:8000/', { signal: AbortSignal.timeout(4000) });
    const body = await response.text();
    if (!response.ok) console.log(`GET /: ${body}`);
  } catch (error) {
    console.log(`GET /: ${error.message}`);
  }
  await delay(100);
}
