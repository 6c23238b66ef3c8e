import { expect, test } from 'vitest';
import { testFilesAndRetries, testKills, testSaves } from './functions.cases.ts';
import { Lab, linesOf } from './lab.testing.ts';

testFilesAndRetries('docker');
testKills('docker');
testSaves('docker', '2', 20);

test('a package.json is installed once, and a lack of memory fails only its input', async () => {
  const source = (factor: number) => `const triple = require('triple');
    module.exports = (n) => n === 0 ? Array.from({ length: 40 }, () => Buffer.alloc(2 ** 25, 1)).length : triple(n) * ${factor};`;
  const lab = new Lab('docker', {
    'f.js': source(1),
    'package.json': JSON.stringify({
      main: 'f.js',
      description: `${Math.random()}`,
      dependencies: { triple: 'file:vendor/triple' },
    }),
    'vendor/triple/package.json': '{"name":"triple","version":"1.0.0"}',
    'vendor/triple/index.js': 'module.exports = (n) => 3 * n;',
    'n.jsonl': '1\n0\n2',
  });
  const first = await lab.orrery('run f.js --inputs n.jsonl --memory 256 --workers 1');
  expect(linesOf(first.out).map(({ result, error }) => error ?? result)).toEqual([
    3,
    expect.stringContaining('lack of memory'),
    6,
  ]);
  lab.write({ 'f.js': source(10), 'n.jsonl': '1' });
  const second = await lab.orrery('run f.js --inputs n.jsonl');
  expect([second.out, second.err]).toEqual([
    '{"input":1,"result":30}\n',
    expect.stringContaining('the function has changed (f.js)'),
  ]);
  expect([first, second].map(({ err }) => err.includes('once'))).toEqual([true, false]);
});

test("Python runs in the folder's Dockerfile, and cannot change its input", { tags: ['real-apps'] }, async () => {
  const lab = new Lab('docker', {
    Dockerfile: 'FROM debian-real-apps:test\nCOPY greeting /opt/\n',
    greeting: 'hello',
    'f.py':
      'import celery, os\ndef run(path):\n    open(path, "w").write("lost")\n    return [open("/opt/greeting").read(), celery.__name__, os.getuid()]\n',
    'data/mine.txt': 'precious',
  });
  const { out, err } = await lab.orrery('run f.py data/mine.txt');
  expect(linesOf(out), err).toEqual([{ input: 'data/mine.txt', result: ['hello', 'celery', 10_001] }]);
  expect(lab.read('data/mine.txt')).toBe('precious');
  lab.write({ Dockerfile: 'FROM debian-real-apps:test\nRUN echo no such tool && false\n' });
  expect(await lab.orrery('run f.py data/mine.txt')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/not built:\n.*^no such tool$/ms),
  });
});
