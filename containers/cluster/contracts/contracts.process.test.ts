/** Backward compatibility: programs written for an earlier release get the same responses. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { differences, playCalls, type Answer } from './responses.testing.ts';
import { CALLS, type Release } from './calls.testing.ts';

/** Intentional differences. */
const CHANGED: Record<Release, RegExp[]> = {
  '9079512': [
    // These error codes were renamed. Programs written for either release read `code`; the old code is in
    // `former_code`.
    /code: "not-found" is "unknown-path"$/,
    /code: "guest-unhealthy" is "external-unhealthy"$/,
    // The default depends on the machine's memory, not on its CPU count.
    /settings\.maximum: /,
    // `drop` is still accepted, but reported under its current name, `loss`.
    /effect\.kind: "drop" is "loss"$|effect\.probability: /,
  ],
  b7882f45: [],
  // The default depends on the machine's memory.
  a295cf7c: [/settings\.maximum: /],
  '9c288f00': [/settings\.maximum: /],
  c42178da: [],
  '2c20a8f8': [],
  '1a7a61bd': [],
};

/** The calls inject a random loss of 1%, which now and then drops a heartbeat. */
const BY_CHANCE = /\.(rules|past)\.\d+\.out\.dropped: 0 is \d+$/;

test.for(Object.keys(CALLS) as Release[])('responses are compatible with release %s', async (release) => {
  const file = path.join(import.meta.dirname, `${release}.json`);
  const then = JSON.parse(await readFile(file, 'utf8')) as Answer[];
  const now = await playCalls(release);
  expect(then.map(({ call }) => call)).toEqual(now.map(({ call }) => call));
  const changed = then.flatMap((response, at) =>
    differences(response, now[at])
      .filter((difference) => ![BY_CHANCE, ...CHANGED[release]].some((known) => known.test(difference)))
      .map((difference) => `${response.call} ${difference}`),
  );
  expect(changed).toEqual([]);
});
