/** Shows a figure as it is saved, in the theme's colours. */
import type { Figure } from '#core/shared/chart/figure.ts';
import { figureSvg } from '#core/shared/chart/figure-svg.ts';
import type { Palette } from '#core/shared/chart/svg-parts.ts';
import plots from './plots.module.css';
import { Savable } from './Savable.tsx';

const THEME: Palette = {
  ground: 'none',
  text: 'var(--text)',
  dim: 'var(--dim)',
  grid: 'var(--line)',
  failure: 'var(--error)',
};

export function FigureView({ figure }: { figure: Figure }) {
  return (
    <Savable title={figure.title} figure={() => figure}>
      {/* `figureSvg` escapes every text. */}
      <div className={plots['figure']} dangerouslySetInnerHTML={{ __html: figureSvg(figure, THEME) }} />
    </Savable>
  );
}
