/** Restores the last deleted item, also on Ctrl+Z. It is always in the top bar, so that a deletion moves nothing. */
import { ActionIcon, Tooltip } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import { IconArrowBackUp } from 'virtual:icons';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { t } from '../../shared/messages/i18n.ts';
import { isDialogOver } from '../../shared/parts/dialog-keys.ts';
import { undoLastDeletion, useLastDeleted } from '../../shared/undo.ts';

function onShortcut(event: KeyboardEvent): void {
  const { repeat, target } = event;
  const hasOwnUndo = target instanceof HTMLInputElement && target.type !== 'radio' && target.type !== 'checkbox';
  if (hasOwnUndo) return;
  event.preventDefault();
  if (!repeat && !isDialogOver(target)) fireAndForget(undoLastDeletion());
}

export function UndoButton() {
  const name = useLastDeleted();
  useHotkeys([['mod+Z', onShortcut, { usePhysicalKeys: false, preventDefault: false }]], ['TEXTAREA']);
  const label = name === undefined ? t('undo.nothing') : t('undo.restore', { name });
  return (
    <Tooltip label={label}>
      <ActionIcon
        aria-label={label}
        bg="transparent"
        disabled={name === undefined}
        onClick={() => fireAndForget(undoLastDeletion())}
      >
        <IconArrowBackUp size={16} />
      </ActionIcon>
    </Tooltip>
  );
}
