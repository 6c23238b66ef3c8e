import { expect, test } from 'vitest';
import { suggestCall } from './course-calls.ts';

test.each([
  ['/get_task', 'POST /send_task'],
  ['/register', 'POST /register-slave'],
  ['/register_worker', 'POST /register-slave'],
  ['/api/submitTask', 'POST /submit-task'],
  ['/task/7', 'GET /tasks/<task_id>'],
  ['/results', 'POST /result'],
  ['/compute', null],
])('%s probably means %s', (path, call) => expect(suggestCall('GET', path)).toMatchObject({ call }));

test.each(['/favicon.ico', '/', '/.well-known/x'])('%s gets no suggestion', (path) =>
  expect(suggestCall('GET', path)).toBeNull(),
);

test('a valid call to the wrong port gets a suggestion with the right port', () => {
  expect(suggestCall('POST', '/create_task/')).toMatchObject({ call: 'POST /create_task/ at port 8001' });
  expect(suggestCall('GET', '/tasks/7')).toMatchObject({ call: "GET /tasks/<task_id> at the master's own port" });
  expect(suggestCall('POST', '/submit-task/')).toMatchObject({ call: 'POST /submit-task' });
});
