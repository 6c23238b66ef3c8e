// Its second write has a name in its path, which the first has chosen.
import { send } from './client.mjs';

await send('POST', '/folders', { name: 'facade' });
await send('POST', '/folders/facade/notes', { text: 'Paint it in May' });
