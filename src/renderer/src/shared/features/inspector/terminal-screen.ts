/** Wraps xterm.js so that it works under the window's CSP. No other file imports xterm.js. */
import '@xterm/xterm/css/xterm.css';
import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { getNonce } from 'get-nonce';

export type TerminalScreen = {
  readonly size: { columns: number; rows: number };
  write(text: string): void;
  onTyped(listener: (data: string) => void): void;
  onResized(listener: (size: { columns: number; rows: number }) => void): void;
  focus(): void;
  close(): void;
};

/** Opens a terminal screen that fills `box` and uses the colours and font of `box`. */
export function openScreen(box: HTMLElement, label: string): TerminalScreen {
  const { color, backgroundColor, fontFamily } = getComputedStyle(box);
  const theme = { foreground: color, background: backgroundColor, cursor: color };
  const terminal = new Terminal({ fontFamily, fontSize: 12, theme, screenReaderMode: true, scrollback: 5_000 });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  withNonce(() => terminal.open(box));
  terminal.textarea?.setAttribute('aria-label', label);
  fit.fit();
  const watcher = new ResizeObserver(() => fit.fit());
  watcher.observe(box);
  return {
    get size() {
      return { columns: terminal.cols, rows: terminal.rows };
    },
    write: (text) => terminal.write(text),
    onTyped: (listener) => void terminal.onData(listener),
    onResized: (listener) => void terminal.onResize(({ cols, rows }) => listener({ columns: cols, rows })),
    focus: () => terminal.focus(),
    close() {
      watcher.disconnect();
      terminal.dispose();
    },
  };
}

/**
 * Runs `open` with `document.createElement` patched to add the CSP nonce to style elements. xterm.js creates such
 * elements and has no nonce option.
 */
function withNonce(open: () => void): void {
  const create = document.createElement.bind(document);
  document.createElement = (name: string, options?: ElementCreationOptions) => {
    const element = create(name, options);
    if (element instanceof HTMLStyleElement) element.nonce = getNonce() ?? '';
    return element;
  };
  try {
    open();
  } finally {
    Reflect.deleteProperty(document, 'createElement');
  }
}
