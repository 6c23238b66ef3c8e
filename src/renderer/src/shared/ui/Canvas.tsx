/** A canvas that is drawn again whenever `draw`, its size or the theme changes. */
import { useEffect, useRef, useState, type ComponentProps } from 'react';
import { onTheme, themeColours, type Colours } from './canvas.ts';

export type Draw = (canvas: HTMLCanvasElement, colours: Colours) => void;

/** `width` and `height` only trigger a redraw. The canvas takes its size from CSS. */
type Props = { draw: Draw; width?: number; height?: number; label: string } & Pick<
  ComponentProps<'canvas'>,
  'className'
>;

export function Canvas({ draw, width, height, label, className }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [colours, setColours] = useState<Colours | null>(null);
  useEffect(() => onTheme(() => setColours(themeColours())), []);
  useEffect(() => {
    if (canvas.current && colours) draw(canvas.current, colours);
  }, [draw, width, height, colours]);
  return <canvas ref={canvas} className={className} role="img" aria-label={label} />;
}
