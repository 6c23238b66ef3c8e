/** What an update of an open project did, and the lines that report it. */

/** What an update did, by node. If the first four lists are empty, nothing had changed. */
export type ProjectChanges = {
  /** Replaced by Compose, because the image was rebuilt or the configuration changed. */
  recreated: string[];
  /** `file` is a mounted file that changed after the container had started. */
  restarted: { node: string; file: string }[];
  /** New, or not running before. */
  started: string[];
  removed: string[];
  /** Left running, although a mount was unreadable or too large to scan and may have changed. */
  unchecked: string[];
};

type Line = { kind: keyof ProjectChanges | 'nothing'; names: string; file: string };

/** The lines of an update's report, in order. Nodes that were restarted for the same file share a line. */
export function reportLines({ restarted, unchecked, ...others }: ProjectChanges): Line[] {
  const line = (kind: Line['kind'], nodes: readonly string[], file = ''): Line[] =>
    nodes.length === 0 ? [] : [{ kind, names: nodes.join(', '), file }];
  const done = [
    ...line('recreated', others.recreated),
    ...[...Map.groupBy(restarted, ({ file }) => file)].flatMap(([file, group]) =>
      line(
        'restarted',
        group.map(({ node }) => node),
        file,
      ),
    ),
    ...line('started', others.started),
    ...line('removed', others.removed),
  ];
  const lines = [...done, ...line('unchecked', unchecked)];
  return lines.length > 0 ? lines : [{ kind: 'nothing', names: '', file: '' }];
}
