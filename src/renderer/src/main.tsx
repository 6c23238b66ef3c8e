/** Renderer entry point. */
import '@mantine/core/styles.css';
import '@mantine/notifications/styles.css';
import '@mantine/spotlight/styles.css';
import './shared/theme/tokens.css';
import './shared/theme/widgets.css';
import './shared/theme/parts.css';
import { setNonce } from 'get-nonce';
import { createRoot } from 'react-dom/client';
import { App } from './app/App.tsx';
import { getClient } from './shared/bridge.ts';
import { startClock } from './shared/stores/clock-store.ts';
import { followHostRequests } from './app/host-requests.ts';
import { watchInput } from './shared/stores/idle-store.ts';
import { connectFeeds } from './shared/stores/feeds.ts';
import { installFonts } from './shared/theme/fonts.ts';
import { ignoreSecondClicks } from './shared/second-click.ts';
import { followUrlHash } from './shared/stores/navigation-store.ts';

// Read the CSP nonce from the `nonce` property, because browsers hide the attribute's value from scripts.
const meta = document.querySelector<HTMLMetaElement>('meta[property="csp-nonce"]');
const nonce = meta?.nonce || meta?.getAttribute('nonce') || '';
setNonce(nonce);

installFonts();
watchInput();
ignoreSecondClicks();
startClock();
followUrlHash();
connectFeeds(getClient());
followHostRequests(getClient());
const root = document.getElementById('root');
if (root) createRoot(root).render(<App nonce={nonce} />);
