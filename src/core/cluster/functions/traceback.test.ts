import { expect, test } from 'vitest';
import { headlineOf } from './traceback.ts';

test.each([
  [
    'Traceback (most recent call last):\n  File "a.py", line 2, in run\n    f()\n  File "lib/b.py", line 7, in f\n    g()\n  File "/usr/lib/python3/json.py", line 9, in g\n    x\nValueError: first\nsecond',
    'ValueError: first (lib/b.py:7)',
  ],
  [
    '  File "a.py", line 1\n    def f(:\n          ^\nSyntaxError: invalid syntax',
    'SyntaxError: invalid syntax (a.py:1)',
  ],
  [
    'TypeError: no\n    at parse (file:///orrery/packages/node_modules/x/i.js:1:2)\n    at async count (count.ts:4:9) {\n  code: 1\n}',
    'TypeError: no (count.ts:4)',
  ],
  ['s.sh exited with 3: oops\nmore', 's.sh exited with 3: oops'],
])('%j is shown as %s', (error, headline) => expect(headlineOf(error)).toBe(headline));
