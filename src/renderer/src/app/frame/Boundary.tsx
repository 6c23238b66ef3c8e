/** React error boundary: a render error in one area does not take down the rest of the window. */
import { Button } from '@mantine/core';
import { Component, type ReactNode } from 'react';
import { IconPlugConnectedX } from 'virtual:icons';
import { messageOf } from '#protocol/errors.ts';
import { formatElapsed } from '#core/shared/format.ts';
import { t } from '../../shared/messages/i18n.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useConnection } from '../../shared/stores/connection-store.ts';
import { EmptyState } from '../../shared/ui/layout.tsx';

/** `area` is the CSS grid area in which an error message is shown. */
type Props = { area: 'inspector' | 'page' | 'time'; children: ReactNode };
type State = { failure: string | null };

export class Boundary extends Component<Props, State> {
  override state: State = { failure: null };

  static getDerivedStateFromError(error: unknown): State {
    return { failure: messageOf(error) };
  }

  override render(): ReactNode {
    const { failure } = this.state;
    const { area, children } = this.props;
    return failure === null ? children : <Failure area={area} reason={failure} />;
  }
}

function Failure({ area, reason }: { area: string; reason: string }) {
  return (
    <div role="alert" style={{ gridArea: area }}>
      <EmptyState title={t('failure.title')} text={reason}>
        <Button onClick={() => globalThis.location.reload()}>{t('failure.reload')}</Button>
      </EmptyState>
    </div>
  );
}

/**
 * Banner that warns that the connection to the Orrery backend is down, so the window shows only the last known state.
 */
export function ConnectionBanner() {
  const { connected, hasConnected, lostAtMs, refused } = useConnection();
  const nowMs = useNowMs(1_000);
  // At startup, allow 1.5 s for the first connection before showing the banner.
  if (connected || lostAtMs === null || (!hasConnected && nowMs - lostAtMs < 1_500)) return null;
  return (
    <div className="banner" data-tone="retry" role="alert">
      <IconPlugConnectedX size={16} />
      <strong>{t(refused ? 'connection.refused' : 'connection.lost')}</strong>
      <span>
        {t(refused ? 'connection.refused-text' : 'connection.lost-text', { age: formatElapsed(nowMs - lostAtMs) })}
      </span>
    </div>
  );
}
