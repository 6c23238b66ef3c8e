/** Toolbar with a Compose project's published ports, and the empty state for when its containers are gone. */
import { Button } from '@mantine/core';
import { Fragment, useState } from 'react';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { startProject } from '../../shared/actions.ts';
import { useCluster, useProgress } from '../../shared/stores/cluster-store.ts';
import { SendRequest } from '../../shared/parts/SendRequest.tsx';
import { EmptyState } from '../../shared/ui/layout.tsx';

export function ProjectBar() {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  if (nodes.length === 0) return null;
  const published = nodes.flatMap(({ node, service }) => {
    const ports = (service?.ports ?? []).filter(({ protocol, host }) => protocol === 'tcp' && Number.isInteger(host));
    return ports.length === 0 ? [] : [{ node, ports }];
  });
  return (
    <>
      {/* Keep this on one line, to leave more height for the graph. */}
      <p style={{ margin: 0, lineHeight: 'var(--row)', flex: 1, minWidth: 0, overflowX: 'auto', whiteSpace: 'nowrap' }}>
        {published.length > 0 && <span className="dim">{t('projects.published')}: </span>}
        {published.map(({ node, ports }) => (
          <span key={node} className="mono" style={{ marginRight: 12 }}>
            {node}
            {ports.map(({ host }) => (
              <Fragment key={host}>
                {' '}
                <a href={`http://localhost:${host}`} target="_blank" rel="noreferrer">{`:${host}`}</a>
              </Fragment>
            ))}
          </span>
        ))}
      </p>
      {published.length > 0 && <SendRequest />}
      <UpdateButton />
    </>
  );
}

/** Reapplies the project's current Compose files. */
function UpdateButton() {
  const project = useCluster((snapshot) => snapshot.project);
  const isUp = useCluster(({ phase }) => phase === 'running');
  // The project runs before it has finished opening, and cannot be updated until then.
  const isOpening = useProgress()?.step === 'opening';
  const [busy, setBusy] = useState(false);
  if (!isUp || project === null || project.folder === null) return null;
  const update = (): void => {
    setBusy(true);
    fireAndForget(startProject({ name: project.name }).finally(() => setBusy(false)));
  };
  return (
    <Button loading={busy} disabled={isOpening} title={t('projects.update-hint')} onClick={update}>
      {t('projects.update')}
    </Button>
  );
}

export function ProjectGone() {
  const name = useCluster((snapshot) => snapshot.project?.name ?? '');
  const [busy, setBusy] = useState(false);
  const startAgain = (): void => {
    setBusy(true);
    fireAndForget(startProject(null).finally(() => setBusy(false)));
  };
  return (
    <EmptyState title={t('projects.gone', { name })} text={t('projects.gone-text')}>
      <Button variant="filled" loading={busy} onClick={startAgain}>
        {t('projects.up')}
      </Button>
    </EmptyState>
  );
}
