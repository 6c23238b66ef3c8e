/**
 * SVG as plain data. The window renders it with React, and exports serialise it; both escape text, so that it cannot
 * inject markup.
 */
import { escapeText } from '../html-page.ts';

export type SvgAttributes = Record<string, string | number>;
export type SvgElement = { tag: string; attributes: SvgAttributes; children: readonly (SvgElement | string)[] };

export const element = (tag: string, attributes: SvgAttributes, ...children: (SvgElement | string)[]): SvgElement => ({
  tag,
  attributes,
  children,
});

/**
 * Escapes text for XML. Control characters and unpaired surrogates, which users' values may contain, become U+FFFD,
 * because XML forbids them even when escaped.
 */
const escapeXml = (text: string): string =>
  escapeText(text.replaceAll(/[^\P{Cc}\n\t]|[\p{Cs}\ufffe\uffff]/gu, '\ufffd'));

export function serialize({ tag, attributes, children }: SvgElement): string {
  const pairs = Object.entries(attributes).map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`);
  const content = children.map((child) => (typeof child === 'string' ? escapeXml(child) : serialize(child)));
  return `<${tag}${pairs.join('')}>${content.join('')}</${tag}>`;
}
