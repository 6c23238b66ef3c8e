/** The `--body` option of `load` and `trace`. */
import { isUtf8 } from 'node:buffer';
import { PLAN_LIMITS, type RequestBody } from '#core/shared/load/load-plan.ts';
import { readAtMost, withFile } from './user-files.ts';

const LIMIT = `${PLAN_LIMITS.bodyBytesMax / 1_048_576} MiB`;
/**
 * Largest file that is sent to the panel as text. Larger files are sent as Base64, which adds only a third, whereas
 * JSON escaping can make text six times larger.
 */
const TEXT_BYTES_MAX = 1_048_576;

export const BODY_HELP = `request body, or @file to send a file byte for byte (at most ${LIMIT})`;

/** The file that `--body` names, if any. */
export const bodyFileOf = (option: string | undefined): string | undefined => /^@(.+)/s.exec(option ?? '')?.[1];

/** Parses `--body`. As in curl's `--data-binary`, `@file` stands for the file's content. Throws bad-usage. */
export function readBodyOption(option: string | undefined): RequestBody {
  const file = bodyFileOf(option);
  if (file === undefined) return { body: option ?? null };
  const bytes = withFile(file, () => readBody(file));
  return bytes.length <= TEXT_BYTES_MAX && isUtf8(bytes)
    ? { body: bytes.toString('utf8') }
    : { body: bytes.toString('base64'), bodyEncoding: 'base64' };
}

/** Throws if the file is larger than a request body may be. */
export function readBody(file: string): Buffer {
  const bytes = readAtMost(file, PLAN_LIMITS.bodyBytesMax + 1);
  if (bytes.length > PLAN_LIMITS.bodyBytesMax) throw new Error(`a request body can be at most ${LIMIT}`);
  return bytes;
}
