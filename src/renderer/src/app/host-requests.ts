/** Handles requests from the desktop shell: deep links and opened recording files. */
import type { Client, ShowRequest } from '#contract/contract.ts';
import { pageNamed } from './pages.ts';
import { fireAndForget } from '../shared/event-handlers.ts';
import { keepReading } from '../shared/stores/feeds.ts';
import { openPage, openProjectDialog } from '../shared/stores/navigation-store.ts';
import { selectNodes } from '../shared/stores/selection-store.ts';
import { playFile } from '../shared/player/playback.ts';

/** Subscribes to the desktop shell's requests for the window's lifetime, including during playback. */
export function followHostRequests(panel: Client): void {
  fireAndForget(keepReading(panel, 'host.asks', () => undefined, handleRequest, new AbortController().signal));
}

/**
 * Shows the page, node or project that a deep link names, or plays an opened recording. A project opens only after the
 * user confirms.
 */
function handleRequest(request: ShowRequest): void {
  if (request.show === 'page') {
    const page = pageNamed(request.page);
    if (page) openPage(page);
  } else if (request.show === 'node') {
    openPage('topology');
    selectNodes([request.node]);
  } else if (request.show === 'project') {
    // An empty path means that the request came from the application menu rather than from a link.
    openProjectDialog({ path: request.path, from: request.path === '' ? 'person' : 'link' });
  } else {
    const file = Uint8Array.from(atob(request.file), (letter) => letter.charCodeAt(0));
    fireAndForget(playFile(new Blob([file])));
  }
}
