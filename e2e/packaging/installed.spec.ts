/** The one test that the release workflow runs on every installer. */
import { firstHour } from './first-hour.ts';
import { test } from './installed.ts';

test('the installed application spawns, kills, runs a function and a load test, and keeps its data', ({
  installation,
}) => firstHour(installation));
