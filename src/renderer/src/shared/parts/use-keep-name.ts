import { useEffect, useState } from 'react';
import { generateName } from '#contract/names.ts';
import { callPanel } from '../actions.ts';
import { fireAndForget } from '../event-handlers.ts';
import { useCluster } from '../stores/cluster-store.ts';

/** The name under which to keep the running cluster: what the user typed, or its own, or else a free one. */
export function useKeepName(): [name: string, setName: (name: string) => void] {
  const ownName = useCluster((snapshot) => snapshot.name);
  const [typed, setTyped] = useState<string | null>(null);
  const [nowMs] = useState(Date.now);
  const [taken, setTaken] = useState<string[]>([]);
  useEffect(() => {
    fireAndForget(callPanel('cluster.kept', undefined).then((kept = []) => setTaken(kept.map(({ name }) => name))));
  }, []);
  return [typed ?? ownName ?? generateName(nowMs, taken), setTyped];
}
