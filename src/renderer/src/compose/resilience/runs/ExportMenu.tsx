/** Saves one run as a page or as a baseline. */
import { Button, Menu } from '@mantine/core';
import { IconChevronDown } from 'virtual:icons';
import { baselineText } from '#core/compose/resilience/baseline/baseline.ts';
import { isSound, outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { saveFile } from '../../../shared/save-file.ts';
import { t } from '../../messages/i18n.ts';
import { reportMarkdown } from '#core/compose/resilience/formats/report-markdown.ts';

/** A report keeps no bodies or cookies, so the command learns the requests again. */
const COMMAND = 'orrery resilience . --learn --update';

const savePage = (report: ResilienceReport): void =>
  saveFile(`${report.project}-resilience.html`, new Blob([reportHtml(report, COMMAND)], { type: 'text/html' }));

function saveMarkdown(report: ResilienceReport): void {
  const text = reportMarkdown({ report, outcome: outcomeOf(report, null), comparison: null, remarks: [] }, COMMAND);
  saveFile(`${report.project}-resilience.md`, new Blob([text], { type: 'text/markdown' }));
}

export function ExportMenu({ report }: { report: ResilienceReport }) {
  // Checks that are missing from a baseline could later get worse unnoticed.
  const canSave = isSound(report);
  const save = () => saveFile('resilience.json', new Blob([baselineText(report)], { type: 'application/json' }));
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button rightSection={<IconChevronDown size={14} />}>{t('resilience.export')}</Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Item onClick={() => savePage(report)}>{t('load.export.html')}</Menu.Item>
        <Menu.Item onClick={() => saveMarkdown(report)}>{t('resilience.export-markdown')}</Menu.Item>
        <Menu.Item
          title={t(canSave ? 'resilience.baseline-hint' : 'resilience.baseline-incomplete')}
          disabled={!canSave}
          onClick={save}
        >
          {t('resilience.save-baseline')}
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}
