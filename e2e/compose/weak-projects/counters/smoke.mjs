import { execSync } from 'node:child_process';

const address = execSync('docker compose port api 8000', { cwd: import.meta.dirname, encoding: 'utf8' }).trim();

for (const store of ['postgres', 'mysql', 'mongodb', 'redis'])
  for (const design of ['racy', 'atomic']) {
    const response = await fetch(`http://${address}/${store}/${design}`, { method: 'POST' });
    if (!response.ok) throw new Error(`${store}, ${design}: ${response.status}`);
  }
