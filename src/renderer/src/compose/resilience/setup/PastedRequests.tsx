/** The alternative to learning: requests as text, from a HAR file, or from the links of the home page. */
import { Button, Checkbox, FileButton } from '@mantine/core';
import { useRef } from 'react';
import { describeSkipped } from '#core/compose/resilience/facts/preflight.ts';
import { withErrorNotice } from '../../../shared/actions.ts';
import { fireAndForget } from '../../../shared/event-handlers.ts';
import { t } from '../../messages/i18n.ts';
import {
  closeHar,
  linesOf,
  openHar,
  requestsText,
  setPasting,
  toggleRequest,
  useProjectState,
  useResilience,
} from '../resilience-store.ts';
import { translate } from '../resilience-view.ts';
import { Input } from './Input.tsx';

export function PastedRequests() {
  const { isPasting, inputs, har } = useResilience((resilience) => resilience);
  const requests = useResilience(requestsText);
  const linkCount = useProjectState()?.offer?.links.length ?? 0;
  // Requests that come from the last run are not sent unseen.
  const isOpen = isPasting || (inputs.requests === undefined && requests !== '');
  const skipped = har && describeSkipped(har.skipped, translate);
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setPasting(currentTarget.open)}>
      <summary>
        {t('resilience.paste')}
        {linkCount > 0 && ` · ${t('resilience.links-offered', { count: linkCount })}`}
      </summary>
      {isOpen && (
        <div className="stack">
          <Input
            name="requests"
            aria-label={t('resilience.requests')}
            placeholder={t('resilience.requests-hint', { mark: '{value}' })}
          />
          <div className="row">
            <HarButton />
            {har !== null && (
              <>
                <span>{t('resilience.har-file', { file: har.file, count: har.requests.length })}</span>
                {skipped !== null && <span className="dim">{skipped}.</span>}
                <Button variant="subtle" onClick={closeHar}>
                  {t('resilience.close-har')}
                </Button>
              </>
            )}
          </div>
          <OfferedLinks text={requests} />
        </div>
      )}
    </details>
  );
}

function HarButton() {
  const reset = useRef<() => void>(null);
  const open = (file: File | null): void => {
    fireAndForget(withErrorNotice(() => openHar(file)));
    // Reset the file input, so that choosing the same file again reads its new content.
    reset.current?.();
  };
  return (
    <FileButton accept=".har,.json" resetRef={reset} onChange={open}>
      {(props) => (
        <Button {...props} variant="subtle" title={t('resilience.har-hint')}>
          {t('resilience.open-har')}
        </Button>
      )}
    </FileButton>
  );
}

/** The links of the project's home pages. A checked one is a line of the requests input. */
function OfferedLinks({ text }: { text: string }) {
  const links = useProjectState()?.offer?.links ?? [];
  if (links.length === 0) return null;
  const lines = linesOf(text);
  return (
    <div className="stack" role="group" aria-label={t('resilience.links')}>
      <p>
        <strong>{t('resilience.links')}</strong> <span className="dim">{t('resilience.links-hint')}</span>
      </p>
      {links.map(({ request, text: label }) => (
        <Checkbox
          key={request}
          checked={lines.includes(request)}
          onChange={() => toggleRequest(request)}
          label={
            <>
              <bdi>{label}</bdi> <span className="mono dim">{request}</span>
            </>
          }
        />
      ))}
    </div>
  );
}
