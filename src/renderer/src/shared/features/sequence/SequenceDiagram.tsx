/** Shows a sequence diagram at the width of its container. Hover and the arrow keys reveal each step's details. */
import { Button } from '@mantine/core';
import { useElementSize } from '@mantine/hooks';
import { useMemo, useState } from 'react';
import { IconDownload } from 'virtual:icons';
import { describeRow, drawBackground, drawHeader, drawLegend, drawRow } from '#core/shared/sequence/draw.ts';
import { sequenceSvg } from '#core/shared/sequence/export-svg.ts';
import { layOut, type SequenceLayout } from '#core/shared/sequence/layout.ts';
import type { Sequence } from '#core/shared/sequence/sequence.ts';
import { t } from '../../messages/i18n.ts';
import { saveFile } from '../../save-file.ts';
import styles from './sequence.module.css';
import { moveFocus, palette, toReact } from './svg-view.ts';

type Props = {
  sequence: Sequence;
  /**
   * Maximum layout width. In a wider container, such as on a projector, the diagram is magnified instead of stretched.
   */
  layoutWidthMax?: number;
};

export function SequenceDiagram({ sequence, layoutWidthMax = 1_240 }: Props) {
  const { ref, width } = useElementSize();
  const layout = useMemo(
    () => layOut(sequence, Math.min(Math.floor(width) || layoutWidthMax, layoutWidthMax)),
    [sequence, width, layoutWidthMax],
  );
  const [activeIndex, setActiveIndex] = useState<number | null>(null);
  const legend = drawLegend(sequence, layout, palette);
  const activeRow = activeIndex === null ? undefined : layout.rows[activeIndex];
  const [when, ...texts] = activeRow === undefined ? [] : describeRow(activeRow, layout);
  const details = [when, ...(activeRow?.step.details ?? texts)].join(' · ');
  return (
    <figure className={styles['diagram']} aria-label={sequence.title}>
      <div className={styles['scroll']}>
        <div ref={ref}>
          <svg className={styles['header']} viewBox={`0 0 ${layout.width} ${layout.headerHeight}`} aria-hidden="true">
            {drawHeader(layout, palette).map(toReact)}
          </svg>
          <Rows layout={layout} activeIndex={activeIndex} onActivate={setActiveIndex} />
        </div>
      </div>
      <figcaption>
        {legend.height > 0 && (
          <svg viewBox={`0 0 ${layout.width} ${legend.height}`} aria-hidden="true">
            {legend.elements.map(toReact)}
          </svg>
        )}
        <p className={styles['details']} data-testid="step-details" data-active={activeRow !== undefined}>
          {activeRow === undefined ? t('sequence.hint') : details}
        </p>
      </figcaption>
    </figure>
  );
}

type RowsProps = { layout: SequenceLayout; activeIndex: number | null; onActivate: (index: number) => void };

/**
 * Draws the diagram's steps as an accessible list. The list is a single tab stop, and the arrow keys move between
 * steps.
 */
function Rows({ layout, activeIndex, onActivate }: RowsProps) {
  const { rows, width, bodyHeight } = layout;
  const background = useMemo(() => drawBackground(layout, palette).map(toReact), [layout]);
  const drawings = useMemo(() => layout.rows.map((row) => drawRow(row, layout, palette).map(toReact)), [layout]);
  const tabStop = Math.min(activeIndex ?? 0, rows.length - 1);
  return (
    <svg viewBox={`0 0 ${width} ${bodyHeight}`} role="list" aria-label={t('sequence.steps')}>
      <g aria-hidden="true">{background}</g>
      {rows.map((row, index) => (
        <g
          key={row.top}
          className={styles['row']}
          role="listitem"
          aria-label={describeRow(row, layout)
            .map((text) => text.replace(/\.$/, ''))
            .join('. ')}
          tabIndex={index === tabStop ? 0 : -1}
          data-active={index === activeIndex}
          onFocus={() => onActivate(index)}
          onMouseEnter={() => onActivate(index)}
          onKeyDown={moveFocus}
        >
          <rect x={1} y={row.top + 1} width={width - 2} height={row.height - 1} rx={4} />
          <g aria-hidden="true">{drawings[index]}</g>
        </g>
      ))}
    </svg>
  );
}

/**
 * Button that saves the diagram as an SVG file. The file is named after `name`, with everything but letters and digits
 * replaced by hyphens.
 */
export function SaveSvgButton({ sequence, name }: { sequence: Sequence; name: string }) {
  const save = (): void =>
    saveFile(
      `${name.replaceAll(/[^\p{L}\p{N}]+/gu, '-')}.svg`,
      new Blob([sequenceSvg(sequence)], { type: 'image/svg+xml' }),
    );
  return (
    <Button leftSection={<IconDownload size={15} aria-hidden="true" />} onClick={save}>
      {t('sequence.save-svg')}
    </Button>
  );
}
