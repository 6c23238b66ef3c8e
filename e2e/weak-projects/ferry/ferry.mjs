import { createServer, get } from 'node:http';
import { connect } from 'node:net';

const ignore = () => undefined;
const call = () => get('http://dock:8000/tide', { agent: false }, (response) => response.resume()).on('error', ignore);

/** Resolves when a connection to the dock has been established and then lost. */
async function sessionEnded() {
  for (let wasConnected = false; !wasConnected;) {
    const socket = connect(8000, 'dock', () => (wasConnected = true)).on('error', ignore);
    await new Promise((resolve) => socket.resume().on('close', () => setTimeout(resolve, wasConnected ? 0 : 250)));
  }
}

const role = process.argv[2];
if (role === 'dock')
  createServer({ headersTimeout: 0, requestTimeout: 0 }, (_, response) => response.end()).listen(8000);
else {
  let hasGivenUp = false;
  setInterval(() => hasGivenUp || call(), 250);
  if (role !== 'pilot') {
    await sessionEnded();
    await sessionEnded();
    if (role === 'barge') process.exit(1);
    hasGivenUp = true;
  }
}
