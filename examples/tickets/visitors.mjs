/** Simulates visitors: up to ten requests per second, and every third buys a ticket. */
import { setTimeout as delay } from 'node:timers/promises';

process.on('SIGTERM', () => process.exit());

for (let visit = 1; ; visit += 1) {
  const [method, path] = visit % 3 === 0 ? ['POST', '/buy'] : ['GET', '/'];
  try {
    const response = await fetch(`http://web:8000${path}`, { method, signal: AbortSignal.timeout(4000) });
    const body = await response.text();
    if (!response.ok) console.log(`${method} ${path}: ${body}`);
  } catch (error) {
    console.log(`${method} ${path}: ${error.message}`);
  }
  await delay(100);
}
