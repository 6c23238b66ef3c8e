/** Dialog that shows a sequence diagram and fills most of the window. */
import { Button, Modal } from '@mantine/core';
import { useWindowEvent } from '@mantine/hooks';
import { useEffect, useState, type ReactNode } from 'react';
import type { Sequence } from '#core/shared/sequence/sequence.ts';
import { t } from '../../messages/i18n.ts';
import { SaveSvgButton, SequenceDiagram } from './SequenceDiagram.tsx';
import styles from './sequence.module.css';

type Props = {
  title: string;
  /** The diagram to show; null while there is nothing to draw. */
  sequence: Sequence | null;
  fileName: string;
  /** One or two sentences above the diagram. */
  summary: string;
  controls?: ReactNode;
  onClose: () => void;
};

const CAPTURE = { capture: true };

/**
 * On unmount, returns the focus to the element that opened the dialog. Mantine does this itself only for a modal that
 * stays mounted after closing.
 */
function useReturnFocus(): void {
  const [opener] = useState(() => document.activeElement);
  useEffect(
    () => () => {
      if (opener instanceof HTMLElement) opener.focus({ preventScroll: true });
    },
    [opener],
  );
}

export function SequenceDialog({ title, sequence, fileName, summary, controls, onClose }: Props) {
  useReturnFocus();
  const closeOnEscape = (event: KeyboardEvent): void => {
    // Mantine sets this attribute on a control whose dropdown is open. Escape then closes only the dropdown.
    const isInDropdown =
      event.target instanceof Element && event.target.matches('[data-mantine-stop-propagation=true]');
    if (event.key !== 'Escape' || isInDropdown) return;
    // Mark the key as handled, so that it does not also close the inspector or the event list behind the dialog.
    event.preventDefault();
    onClose();
  };
  useWindowEvent('keydown', closeOnEscape, CAPTURE);
  return (
    <Modal
      opened
      onClose={onClose}
      closeOnEscape={false}
      returnFocus={false}
      withCloseButton={false}
      size="min(1680px, 96vw)"
      xOffset="2vw"
      yOffset="2vh"
      classNames={{ body: styles['dialog'] ?? '' }}
      attributes={{ content: { 'aria-label': title } }}
    >
      <header>
        <div>
          <h2>{title}</h2>
          <p className="dim">{summary}</p>
        </div>
        {controls}
        {sequence !== null && <SaveSvgButton sequence={sequence} name={fileName} />}
        <Button data-autofocus onClick={onClose}>
          {t('sequence.close')}
        </Button>
      </header>
      {sequence !== null && <SequenceDiagram sequence={sequence} />}
    </Modal>
  );
}
