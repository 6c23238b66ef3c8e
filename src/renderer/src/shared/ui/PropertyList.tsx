/** Key-value list with right-aligned values. */
import { Fragment, type ReactNode } from 'react';

/**
 * One entry of the list. `hint` is the label's tooltip. A `false` entry is skipped, which allows `condition && entry`.
 */
export type Property = [label: string, value: ReactNode, hint?: string] | false;

export function PropertyList({ properties, className = '' }: { properties: readonly Property[]; className?: string }) {
  return (
    <dl className={`facts ${className}`}>
      {properties
        .filter((fact) => fact !== false)
        .map(([label, value, hint]) => (
          <Fragment key={label}>
            <dt title={hint}>{label}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}
