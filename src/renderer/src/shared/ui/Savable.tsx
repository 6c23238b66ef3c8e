/** The menu that saves a chart for a report. */
import { ActionIcon, Menu } from '@mantine/core';
import type { ReactNode } from 'react';
import { IconDownload } from 'virtual:icons';
import type { Figure } from '#core/shared/chart/figure.ts';
import { fireAndForget } from '../event-handlers.ts';
import { t } from '../messages/i18n.ts';
import { fileNameOf, saveFile } from '../save-file.ts';
import plots from './plots.module.css';

const FORMATS = ['svg', 'png', 'csv'] as const;
/** 2,240 px wide: over 300 dpi across a page. */
const PNG_SCALE = 4;

async function pngOf(svg: string): Promise<Blob> {
  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = new OffscreenCanvas(PNG_SCALE * image.width, PNG_SCALE * image.height);
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

async function contentOf(figure: Figure, format: (typeof FORMATS)[number]): Promise<Blob> {
  if (format === 'csv') {
    const { figureCsv } = await import('#core/shared/chart/figure-csv.ts');
    // Without a byte order mark, Excel reads CSV in the system's legacy code page.
    return new Blob([`\ufeff${figureCsv(figure)}`], { type: 'text/csv' });
  }
  const svg = (await import('#core/shared/chart/figure-svg.ts')).figureSvg(figure);
  return format === 'svg' ? new Blob([svg], { type: 'image/svg+xml' }) : pngOf(svg);
}

/** `figure` is called when a format is chosen, so that a live chart saves what it shows then. */
type Props = { title: string; figure: () => Figure; children: ReactNode };

/** Puts the menu into the top right corner of a chart. */
export function Savable({ title, figure, children }: Props) {
  const save = async (format: (typeof FORMATS)[number]): Promise<void> =>
    saveFile(fileNameOf(title, format), await contentOf(figure(), format));
  return (
    <div className={plots['savable']}>
      {children}
      <Menu position="bottom-end">
        <Menu.Target>
          <ActionIcon
            className={plots['save']}
            size={24}
            aria-label={t('chart.save', { title })}
            title={t('chart.save', { title })}
          >
            <IconDownload size={14} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          {FORMATS.map((format) => (
            <Menu.Item key={format} onClick={() => fireAndForget(save(format))}>
              {t('chart.save-as', { format: format.toUpperCase() })}
            </Menu.Item>
          ))}
        </Menu.Dropdown>
      </Menu>
    </div>
  );
}
