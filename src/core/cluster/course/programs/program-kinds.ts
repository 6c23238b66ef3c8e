/** Kinds of programs that students connect, and their languages. */
import type { Addresses } from '../courses.ts';
import { CURL } from './curl-examples.ts';
import { JAVA } from './java-examples.ts';
import { JAVASCRIPT } from './javascript-examples.ts';
import { PYTHON } from './python-examples.ts';

export const PROGRAMS = [
  'webhook-worker',
  'pulling-worker',
  'socket-client',
  'socket-datanode',
  'calculator-client',
  'line-client',
] as const;
export type Program = (typeof PROGRAMS)[number];

export const PROGRAM_LANGUAGES = ['python', 'javascript', 'java', 'curl'] as const;
export type ProgramLanguage = (typeof PROGRAM_LANGUAGES)[number];

/** Address for the program: a URL for HTTP, host and port for sockets. */
type Target = { url: string; host: string; port: number };
export type Examples = Record<Program, (target: Target) => string>;

const ADDRESS_OF = {
  'webhook-worker': 'http',
  'pulling-worker': 'salad',
  'socket-client': 'sockets',
  'socket-datanode': 'sockets',
  'calculator-client': 'http',
  'line-client': 'lines',
} as const satisfies Record<Program, keyof Addresses>;

/** Returns the address that a kind of program connects to, or null if the cluster does not publish that port. */
export function targetOf(program: Program, addresses: Addresses): Target | null {
  const address = addresses[ADDRESS_OF[program]];
  if (address === null) return null;
  const url = new URL(address.includes('://') ? address : `tcp://${address}`);
  return { url: address, host: url.hostname, port: Number(url.port) };
}

const EXAMPLES: Record<ProgramLanguage, Examples> = { python: PYTHON, javascript: JAVASCRIPT, java: JAVA, curl: CURL };

export const exampleOf = (program: Program, language: ProgramLanguage, target: Target): string =>
  EXAMPLES[language][program](target);
