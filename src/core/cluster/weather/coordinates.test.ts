import { expect, test } from 'vitest';
import { readCoordinates } from './coordinates.ts';

test.each([
  ['48.85, 2.35', 48.85, 2.35],
  ['48.85,2.35', 48.85, 2.35],
  [' (48.85 2.35) ', 48.85, 2.35],
  ['48, 2', 48, 2],
  ['48,85; 2,35', 48.85, 2.35],
  ['48,85, 2,35', 48.85, 2.35],
  ['48,85 2,35', 48.85, 2.35],
  ['-0.18, −78.47', -0.18, -78.47],
  ['33.87° S, 70.6° w', -33.87, -70.6],
  ['N 48.85 E 2.35', 48.85, 2.35],
  [`W 2°21', s 48°51'36"`, -48.86, -2.35],
  ['2.35E 48.85N', 48.85, 2.35],
  [`48°51'36"N 2°21'E`, 48.86, 2.35],
  ['48° 51′ 36″ N, 2° 21′ 00″ E', 48.86, 2.35],
])('%s', (text, latitude, longitude) => {
  expect(readCoordinates(text)).toEqual({
    latitude: expect.closeTo(latitude, 6),
    longitude: expect.closeTo(longitude, 6),
  });
});

test.each(['91, 2', '48, 181', '48 N, 2 S', '48,85', '48,85,2'])('%s is invalid', (text) => {
  expect(readCoordinates(text)).toBe('invalid');
});

test.each(['Paris', 'Paris, TX', '75001', '48.85', '100 Mile House', ''])('%j is no pair of angles', (text) => {
  expect(readCoordinates(text)).toBeNull();
});
