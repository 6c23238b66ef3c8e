import axios from 'axios';

const visit = (url) => axios.get(`http://${url}`, { timeout: 60_000 }).catch(() => undefined);

const urls = ['box-office:8000/free', 'ushers:8000/row', 'programme:8000/tonight', 'website:8000'];
let turn = 0;
setInterval(() => visit(urls[turn++ % urls.length]), 62);
// Less often, so that the poster's retries do not saturate a slow machine. Waiting for the CPU looks like backoff.
setInterval(() => visit('poster:8000'), 750);
