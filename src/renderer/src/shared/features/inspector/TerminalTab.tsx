/** Terminal in a node's container: a shell, or the console of an interactive program. */
import { SegmentedControl } from '@mantine/core';
import { useEffect, useRef, useState } from 'react';
import { toOrreryError } from '#protocol/errors.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { getClient } from '../../bridge.ts';
import { describeFailure } from '../../messages/describe-error.ts';
import { t } from '../../messages/i18n.ts';
import { fireAndForget } from '../../event-handlers.ts';
import styles from './inspector.module.css';
import { typeInto } from './line-editor.ts';

const KINDS = ['console', 'shell'] as const;
type Kind = (typeof KINDS)[number];

export function TerminalTab({ node }: { node: NodeSnapshot }) {
  const interactive = node.service?.interactive === true;
  const [kind, setKind] = useState<Kind>(interactive ? 'console' : 'shell');
  return (
    <section className="stack" style={{ flex: 1 }} aria-label={t('inspector.terminal')}>
      {interactive && (
        <SegmentedControl
          aria-label={t('inspector.terminal')}
          data={KINDS.map((value) => ({ value, label: t(`terminal.${value}`) }))}
          value={kind}
          onChange={setKind}
        />
      )}
      {kind === 'console' && <p className="hint">{t('terminal.console-hint')}</p>}
      <Screen key={kind} node={node.node} kind={kind} />
    </section>
  );
}

/** Terminal view. It opens a session when it mounts and closes the session when it unmounts. */
function Screen({ node, kind }: { node: string; kind: Kind }) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const stopping = new AbortController();
    if (box.current !== null) fireAndForget(connect(box.current, node, kind, stopping.signal));
    return () => stopping.abort();
  }, [node, kind]);
  return <div ref={box} className={styles['terminal']} />;
}

async function connect(box: HTMLElement, node: string, kind: Kind, signal: AbortSignal): Promise<void> {
  // Load xterm.js lazily, because it makes up a fifth of the bundle.
  const { openScreen } = await import('./terminal-screen.ts');
  if (signal.aborted) return;
  const screen = openScreen(box, t('terminal.of', { node }));
  signal.addEventListener('abort', () => screen.close());
  const terminal = crypto.randomUUID();
  const client = getClient();
  // Ignore failed writes: they mean that the session has closed, which the terminal's last line already says.
  const send = (text: string): void =>
    void client.call('terminal.write', { terminal, text }, { signal }).catch(() => undefined);
  let hasTty = true;
  let line = '';
  screen.onTyped((data) => {
    // Without a TTY, nothing echoes the input or edits the line, so do both here.
    if (hasTty) return send(data);
    const typed = typeInto(line, data);
    line = typed.line;
    screen.write(typed.echo);
    if (typed.send !== '') send(typed.send);
  });
  screen.onResized((size) => {
    client.call('terminal.resize', { terminal, ...size }, { signal }).catch(() => undefined);
  });
  screen.focus();
  let endMessage = t('terminal.ended');
  try {
    for await (const push of client.stream('terminal.open', { terminal, node, what: kind, ...screen.size }, signal)) {
      ({ hasTty } = push);
      screen.write(hasTty ? push.text : push.text.replaceAll(/\r?\n/g, '\r\n'));
    }
  } catch (error) {
    endMessage = describeFailure(toOrreryError(error)).what;
  }
  if (!signal.aborted) screen.write(`\r\n${endMessage}\r\n`);
}
