import { describe, expect, test } from 'vitest';
import { directionOf, neighbour } from './spatial-navigation.ts';

const points = new Map([
  ['master', { x: 0, y: 0 }],
  ['worker-1', { x: 0, y: -150 }],
  ['worker-2', { x: -112, y: -150 }],
  ['worker-3', { x: 112, y: -150 }],
  ['headnode', { x: 0, y: 124 }],
  ['client', { x: -336, y: 62 }],
]);

describe('arrow key navigation', () => {
  test.each([
    ['master', 'up', 'worker-1'],
    ['worker-1', 'left', 'worker-2'],
    ['worker-1', 'right', 'worker-3'],
    ['worker-2', 'down', 'master'],
    ['master', 'down', 'headnode'],
    ['master', 'left', 'client'],
    ['client', 'right', 'master'],
  ] as const)('from %s, moving %s reaches %s', (start, direction, expected) => {
    expect(neighbour(points, start, direction)).toBe(expected);
  });

  test('returns null at the border of the graph and for an unknown start', () => {
    expect(neighbour(points, 'worker-3', 'right')).toBeNull();
    expect(neighbour(points, 'worker-9', 'left')).toBeNull();
  });

  test('only arrow keys are directions', () => {
    expect(directionOf('ArrowUp')).toBe('up');
    expect(directionOf('Enter')).toBeNull();
  });
});
