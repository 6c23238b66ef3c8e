/** Side panel with details and actions for the selection, shared by all pages. */
import { CloseButton } from '@mantine/core';
import { t } from '../../messages/i18n.ts';
import { useMembers, useRequest } from '../../stores/cluster-store.ts';
import { clearSelection, useSelection } from '../../stores/selection-store.ts';
import { EdgeDetails } from './EdgeDetails.tsx';
import styles from './inspector.module.css';
import { NodeDetails } from './NodeDetails.tsx';
import { RequestDetails, TraceDetails } from './TraceDetails.tsx';

export function Inspector() {
  const { nodes, edge, request: requestId, trace } = useSelection();
  const members = useMembers();
  const selectedNodes = members.filter(({ node }) => nodes.includes(node));
  const request = useRequest(requestId);
  if (selectedNodes.length === 0 && !edge && !request && trace === null) return null;
  const nodeTitle = selectedNodes.length === 1 ? selectedNodes[0]?.node : undefined;
  const edgeTitle = edge ? `${edge.from} → ${edge.to}` : undefined;
  const traceTitle = trace === null ? undefined : t('trace.title');
  const title =
    nodeTitle ?? edgeTitle ?? request?.subject ?? traceTitle ?? t('bulk.selected', { count: selectedNodes.length });
  return (
    <aside className={`section ${styles['inspector']}`} aria-label={t('inspector.label')}>
      <header>
        <h2>{title}</h2>
        <CloseButton aria-label={t('inspector.close')} onClick={clearSelection} />
      </header>
      <NodeDetails nodes={selectedNodes} />
      {edge && <EdgeDetails from={edge.from} to={edge.to} />}
      {request && <RequestDetails request={request} />}
      {trace !== null && <TraceDetails key={trace} trace={trace} />}
    </aside>
  );
}
