/** The inputs of a record filter, for the list and for an export. */
import { TextBox } from '../../shared/ui/fields.tsx';
import { t } from '../messages/i18n.ts';
import type { RecordFilter } from './use-records.ts';

/** The limit of `records.list`. */
const LENGTH_MAX = 512;

type Props = { filter: RecordFilter; onChange: (filter: RecordFilter) => void; disabled?: boolean };

export function FilterFields({ filter, onChange, disabled = false }: Props) {
  return (
    <>
      <TextBox
        flex="0 1 240px"
        inside={t('records.find')}
        maxLength={LENGTH_MAX}
        disabled={disabled}
        value={filter.search}
        onChange={(search) => onChange({ ...filter, search })}
      />
      <TextBox
        flex="0 1 160px"
        inside={t('records.prefix')}
        maxLength={LENGTH_MAX}
        disabled={disabled}
        value={filter.prefix}
        onChange={(prefix) => onChange({ ...filter, prefix })}
      />
    </>
  );
}
