// A smoke test that ends before its job has begun.
import { send } from './client.mjs';

await send('POST', '/scans', { title: 'Emma' });
