import { expect, test } from 'vitest';
import { readScenario } from '#core/shared/scenario/read-scenario.ts';
import { LESSON_TEMPLATE } from './lesson-template.ts';

test('the lesson template is valid without changes', () => {
  expect(readScenario(LESSON_TEMPLATE, 'lesson.yaml').lesson?.en.choices).toHaveLength(3);
});
