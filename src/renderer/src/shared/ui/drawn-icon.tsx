import type { ComponentType, SVGProps } from 'react';

type IconProps = Omit<SVGProps<SVGSVGElement>, 'stroke'> & {
  /** Width and height of the icon, in pixels. */
  size?: number;
  /** Stroke width in the 24×24 view box. */
  stroke?: number;
};
export type Icon = ComponentType<IconProps>;

/** Creates an icon from `lines`, SVG markup in a 24×24 view box. Hidden from screen readers unless labelled. */
export const createIcon = (lines: string): Icon =>
  function DrawnIcon({ size = 24, stroke = 2, ...rest }) {
    return (
      <svg
        viewBox="0 0 24 24"
        width={size}
        height={size}
        fill="none"
        strokeWidth={stroke}
        aria-hidden={rest['aria-label'] === undefined}
        {...rest}
        dangerouslySetInnerHTML={{ __html: lines }}
      />
    );
  };
