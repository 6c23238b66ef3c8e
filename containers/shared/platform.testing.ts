import { onTestFinished } from 'vitest';
import { isWindows } from './platform.ts';

/** The mode of a file written with 0o600. Windows has no mode bits: there a file inherits its folder's access rules. */
export const PRIVATE_MODE = isWindows() ? 0o666 : 0o600;

/** Sets `process.platform` until the end of the test. */
export function pretendPlatform(value: NodeJS.Platform): void {
  const real = Object.getOwnPropertyDescriptor(process, 'platform') ?? {};
  Object.defineProperty(process, 'platform', { ...real, value });
  onTestFinished(() => void Object.defineProperty(process, 'platform', real));
}
