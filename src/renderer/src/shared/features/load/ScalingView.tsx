/** Throughput, latency and servers by step: for a sweep, or for runs that are compared by name. */
import { Button, Menu } from '@mantine/core';
import { useMemo } from 'react';
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { describeLoad, scalingFigures } from '#core/shared/sweep/scaling-figures.ts';
import { describeConclusion, scalingFiles, scalingTable } from '#core/shared/sweep/scaling-report.ts';
import { scalingOf, type Scaling } from '#core/shared/sweep/scaling.ts';
import { SWEEP_TEXTS, type SweepTranslate } from '#core/shared/sweep/sweep-texts.ts';
import { t } from '../../messages/i18n.ts';
import { saveFile } from '../../save-file.ts';
import { FigureView } from '../../ui/FigureView.tsx';
import { Section } from '../../ui/layout.tsx';
import { Table } from '../../ui/Table.tsx';
import styles from './load.module.css';

const translate: SweepTranslate = (key, values) => t(SWEEP_TEXTS[key], values);

const EXPORTS = { 'report.html': 'text/html', 'summary.csv': 'text/csv', 'per-server.csv': 'text/csv' };

export function ScalingView({ runs }: { runs: readonly LoadRun[] }) {
  const scaling = useMemo(() => scalingOf(runs), [runs]);
  const { sweep, steps } = scaling;
  const [head = [], ...rows] = scalingTable(scaling, translate);
  const conclusion = describeConclusion(scaling, translate);
  return (
    <>
      {sweep !== null && (
        <div className={`alert ${styles['result']}`} data-tone="dim" role="status">
          <strong>{conclusion}</strong>
          <p className="dim">{describeLoad(scaling, translate)}</p>
          {steps.length < sweep.values.length && (
            <p>{t('sweep.incomplete', { done: steps.length, count: sweep.values.length })}</p>
          )}
        </div>
      )}
      <div className={styles['charts']}>
        {Object.entries(scalingFigures(scaling, translate)).map(([name, figure]) => (
          <FigureView key={name} figure={figure} />
        ))}
      </div>
      <Section title={t('sweep.steps')} aside={<ExportMenu scaling={scaling} />}>
        <Table
          isPlain
          label={t('sweep.steps')}
          rows={rows}
          keyOf={([name = '']) => name}
          columns={head.map((title, at) => ({
            title,
            ...(at === 0 ? { wide: true } : { num: true }),
            cell: (cells: string[]) => cells[at],
          }))}
        />
      </Section>
    </>
  );
}

function ExportMenu({ scaling }: { scaling: Scaling }) {
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button>{t('action.export')}</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {Object.entries(EXPORTS).map(([name, type]) => (
          <Menu.Item
            key={name}
            onClick={() => saveFile(name, new Blob([scalingFiles(scaling, translate)[name] ?? ''], { type }))}
          >
            {name}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
