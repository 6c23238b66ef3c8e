/** Shared buttons: open a file, and copy a request as a curl command. */
import { ActionIcon, Button, FileButton, Tooltip, type ButtonProps } from '@mantine/core';
import { useRef } from 'react';
import { IconCopy } from 'virtual:icons';
import { copyText } from '../actions.ts';
import { t } from '../messages/i18n.ts';
import { fireAndForget } from '../event-handlers.ts';

type Props = ButtonProps & { accept?: string; onOpen(file: File): void };

/**
 * Button that opens a file picker. It resets its input after each choice, so that the same file can be chosen again.
 */
export function OpenFile({ accept, onOpen, ...button }: Props) {
  const reset = useRef<() => void>(null);
  const open = (file: File | null): void => {
    if (file !== null) onOpen(file);
    reset.current?.();
  };
  return (
    <FileButton {...(accept !== undefined && { accept })} onChange={open} resetRef={reset}>
      {(props) => <Button {...props} {...button} />}
    </FileButton>
  );
}

export function CopyCurl({ curl }: { curl: string }) {
  return (
    <Tooltip label={t('action.copy-curl')}>
      <ActionIcon size={22} aria-label={t('action.copy-curl')} onClick={() => fireAndForget(copyText(curl))}>
        <IconCopy size={14} />
      </ActionIcon>
    </Tooltip>
  );
}
