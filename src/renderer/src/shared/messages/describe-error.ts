/** Formats errors in the user's language, as a message and a suggested fix. */
import { ERRORS } from '#protocol/error-table.ts';
import { fill, isErrorCode, toOrreryError, type ErrorDetails, type OrreryError } from '#protocol/errors.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import { clusterStore } from '../stores/cluster-store.ts';
import { applicationErrors } from './errors/application.ts';
import { kubernetesErrors } from './errors/kubernetes.ts';
import { nodeErrors } from './errors/nodes.ts';
import { projectErrors } from './errors/projects.ts';
import type { ErrorTranslations } from './errors/translations.ts';
import { currentLanguage, t } from './i18n.ts';

export type ErrorDescription = { what: string; todo: string };

const TRANSLATIONS: ErrorTranslations = { ...nodeErrors, ...applicationErrors, ...projectErrors, ...kubernetesErrors };

/** An error in English, as a response or the journal holds it. */
type Reported = { code?: string | undefined; error: string; todo?: string | undefined };

const escaped = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/** Reads the details back from `text`; null if it was not made from `template`. */
function detailsIn(text: string, template: string): ErrorDetails | null {
  // Splitting at the placeholders leaves their names at the odd indexes.
  const parts = template.split(/\{(\w+)\}/);
  const pattern = parts.map((part, at) => (at % 2 === 0 ? escaped(part) : '(.*?)')).join('');
  const values = new RegExp(`^${pattern}$`, 's').exec(text)?.slice(1);
  return values ? Object.fromEntries(values.map((value, at) => [parts[2 * at + 1], value])) : null;
}

/** A call that could not connect knows only the address of the master or headnode, not its name. */
function withMonitorName(text: string): string {
  const { endpoints } = clusterStore.getState().snapshot;
  const monitor = (['master', 'headnode'] as const).find((name) => text.startsWith(`${endpoints?.[name]} `));
  return monitor === undefined ? text : text.replace(/^\S+/, monitor);
}

/**
 * The details that are names, numbers or another program's output, and so have no language. Any other is English prose,
 * which a translated sentence never receives.
 */
const VALUES: ReadonlySet<string> = new Set(
  `aheadMs allow architecture command container context contexts encoding example exitCode fault file folder from have hook
  host key limit log method ms name namespace need newest node nodes origin ours path peer pid place places pod port product
  profiles project retryAfterS role running seconds server service slave_id theirs times to url version worker`.split(
    /\s+/,
  ),
);

/**
 * Translates a reported error. The journal keeps an error's text but not its details, so they are read from the text.
 * A sentence is wholly in one language: if the English one says more, it follows as a quotation.
 */
export function describeReported({ code, error: reported, todo = '' }: Reported): ErrorDescription {
  const error = code === 'starting' ? withMonitorName(reported) : reported;
  const language = currentLanguage();
  if (language === 'en' || !isErrorCode(code)) return { what: error, todo };
  const translate = (text: string, english: string, translated: string): string => {
    const details = detailsIn(text, english);
    if (details === null) return text;
    const values = Object.entries(details).filter(([name]) => VALUES.has(name));
    const sentence = fill(translated, Object.fromEntries(values));
    return values.length === Object.keys(details).length ? sentence : `${sentence} ${t('error.in-english', { text })}`;
  };
  const [what, next] = TRANSLATIONS[code][language];
  return { what: translate(error, ERRORS[code].what, what), todo: translate(todo, ERRORS[code].todo, next) };
}

export const describeFailure = (error: OrreryError): ErrorDescription => describeReported(error.toBody());

/** Returns an error's message and suggested fix as one string. `source` names the component that failed. */
export function failureText(error: unknown, source: string): string {
  const { what, todo } = describeFailure(toOrreryError(error, source));
  return `${what} ${todo}`;
}

/** Explains a user's request whose outcome is not `ok`. */
export function requestFailureText({ kind, outcome, code, answer }: UserRequest): string {
  if (!isErrorCode(code)) return answer;
  // A next step with placeholders needs details that the request does not keep.
  const todo = ERRORS[code].todo.includes('{') ? '' : ERRORS[code].todo;
  const described = describeReported({ code, error: answer, todo });
  const isRefusedTask = kind === 'calculate' && outcome === 'error';
  return [described.what, isRefusedTask ? t('error.no-task') : '', described.todo].filter(Boolean).join(' ');
}
