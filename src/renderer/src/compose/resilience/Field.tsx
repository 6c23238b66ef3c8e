/** Labelled rows of prose, as in a finding or in the summary before a run. */
import type { ReactNode } from 'react';
import styles from './resilience.module.css';

export const Fields = ({ children }: { children: ReactNode }) => <dl className={styles['fields']}>{children}</dl>;

export const Field = ({ name, children }: { name: string; children: ReactNode }) => (
  <>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </>
);
