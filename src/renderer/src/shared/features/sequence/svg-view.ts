/** What the window's diagrams share: their colours, their conversion to React, and their arrow keys. */
import { createElement, type KeyboardEvent, type ReactNode } from 'react';
import type { Palette } from '#core/shared/sequence/palette.ts';
import type { SvgElement } from '#core/shared/sequence/svg-element.ts';

export const palette: Palette = (name) => `var(--${name})`;

const camelCase = (name: string): string => name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());

export function toReact(node: SvgElement | string, key: number): ReactNode {
  if (typeof node === 'string') return node;
  const props = Object.fromEntries(Object.entries(node.attributes).map(([name, value]) => [camelCase(name), value]));
  return createElement(node.tag, { ...props, key }, ...node.children.map(toReact));
}

/** Moves the focus among the focusable siblings of an element. */
export function moveFocus(event: KeyboardEvent<SVGGElement>): void {
  const items = [...(event.currentTarget.parentElement?.querySelectorAll<SVGGElement>(':scope > [tabindex]') ?? [])];
  const index = items.indexOf(event.currentTarget);
  const targets: Record<string, number> = {
    ArrowUp: index - 1,
    ArrowLeft: index - 1,
    ArrowDown: index + 1,
    ArrowRight: index + 1,
    Home: 0,
    End: items.length - 1,
  };
  const target = targets[event.key];
  if (target === undefined) return;
  event.preventDefault();
  items[target]?.focus();
}
