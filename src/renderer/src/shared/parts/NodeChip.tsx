/** A node name as a button: click selects the node, right-click opens its context menu. */
import { openActionMenu } from './ActionMenu.tsx';
import { useNode } from '../stores/cluster-store.ts';
import { selectNodes } from '../stores/selection-store.ts';

/** `mark` highlights the chip and becomes its tooltip. It names the node's role in this context, such as "primary". */
export function NodeChip({ node, mark }: { node: string; mark?: string | undefined }) {
  const snapshot = useNode(node);
  return (
    <button
      type="button"
      className="chip"
      data-state={snapshot?.state}
      data-marked={mark !== undefined}
      title={mark}
      onClick={() => selectNodes([node])}
      onContextMenu={(event) => {
        event.preventDefault();
        openActionMenu({ nodes: [node] }, event.clientX, event.clientY);
      }}
    >
      {node}
    </button>
  );
}

type ChipsProps = { nodes: readonly string[]; label: string; marks?: Record<string, string> };

export function NodeChips({ nodes, label, marks = {} }: ChipsProps) {
  return (
    <span className="row" role="group" aria-label={label}>
      {nodes.map((node) => (
        <NodeChip key={node} node={node} mark={marks[node]} />
      ))}
    </span>
  );
}
