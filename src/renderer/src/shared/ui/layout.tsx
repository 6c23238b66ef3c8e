/** Building blocks of every page; their styles are in theme/parts.css. */
import { Modal, Title, type ModalProps } from '@mantine/core';
import type { ReactNode } from 'react';

type PageProps = { title: string; text: string; aside?: ReactNode; children: ReactNode };

/** A page with a title and a one-sentence description. */
export function Page({ title, text, aside, children }: PageProps) {
  return (
    <div className="page">
      <header>
        <h1>{title}</h1>
        <p className="dim">{text}</p>
        {aside}
      </header>
      {children}
    </div>
  );
}

type SectionProps = { title: string; children: ReactNode; aside?: ReactNode; fill?: boolean };

/** A titled part of a page. */
export function Section({ title, children, aside, fill = false }: SectionProps) {
  return (
    <section className="section" data-fill={fill} aria-label={title}>
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

/** Placeholder for an empty page: an explanation and a call to action. */
export function EmptyState({ title, text, children }: { title: string; text: string; children?: ReactNode }) {
  return (
    <div className="empty">
      <h2>{title}</h2>
      <p className="dim">{text}</p>
      {children}
    </div>
  );
}

/** Titled modal, closed by Escape, an outside click or its own buttons. */
export function Dialog({ title, children, ...rest }: ModalProps & { title: string }) {
  return (
    <Modal {...rest} withCloseButton={false} attributes={{ content: { 'aria-label': title } }}>
      <Title order={2} size={16} mb="sm">
        {title}
      </Title>
      {children}
    </Modal>
  );
}
