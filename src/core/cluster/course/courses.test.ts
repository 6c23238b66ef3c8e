import { expect, test } from 'vitest';
import { courseConflict } from './course-ports.ts';
import { addressesOf, addressesWith, COURSES, curlsOf, portsWith, portsWithout, PRESETS } from './courses.ts';

test('every preset has conflict-free ports and valid curl examples', () => {
  for (const course of COURSES) {
    const { ports } = PRESETS[course];
    expect(courseConflict(ports), course).toBeNull();
    const curls = curlsOf(course, addressesWith(ports, 'http://127.0.0.1:41000'));
    expect(curls.length, course).toBeGreaterThan(0);
    expect(curls.join(' '), course).not.toMatch(/null|undefined/);
  }
});

test("a course uses its published address, or else the master's address or none", () => {
  const master = 'http://127.0.0.1:41000';
  expect(addressesOf({ master, course: { salad: 'http://127.0.0.1:8000' } })).toEqual({
    http: master,
    salad: 'http://127.0.0.1:8000',
    shared: master,
    lines: null,
    sockets: null,
  });
  expect(curlsOf('sockets', addressesOf({ master, course: {} }))).toEqual([]);
});

test('enabling a course disables only the courses whose ports conflict with it', () => {
  expect(portsWith(['calculator', 'salad'], 'sockets')).toEqual(['salad', 'sockets']);
  expect(portsWith(['calculator'], 'calculator')).toEqual(['calculator']);
  expect(portsWith(['calculator', 'salad'], 'weather')).toEqual(['calculator', 'salad']);
  expect(portsWithout(['calculator', 'salad'], 'salad')).toEqual(['calculator']);
});
