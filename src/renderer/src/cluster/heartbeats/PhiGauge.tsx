/** Gauge of a node's suspicion level (φ), with a mark at the threshold and a caption. */
import { fixed } from '#core/shared/format.ts';
import type { CSSProperties } from 'react';
import { phiMax, phiFraction } from './beat-scale.ts';
import styles from './heartbeats.module.css';

type Props = { phi: number; threshold: number; label: string; text: string };

export function PhiGauge({ phi, threshold, label, text }: Props) {
  const max = phiMax(threshold);
  const fraction = phiFraction(phi, max);
  const cssPositions = { '--threshold': `${(100 * threshold) / max}%`, '--phi': `${100 * fraction}%` };
  return (
    <span
      className="row"
      data-tone={phi >= threshold ? 'retry' : undefined}
      title={`${label} ${phi > max ? `> ${max}` : fixed(phi, 1)} / ${threshold}`}
    >
      <span
        className={styles['gauge']}
        style={cssPositions as CSSProperties}
        role="meter"
        aria-label={label}
        aria-valuemin={0}
        aria-valuemax={max}
        // Rounded, because screen readers do not parse exponent notation.
        aria-valuenow={Number((fraction * max).toFixed(1))}
      />
      <span className="num push">{text}</span>
    </span>
  );
}
