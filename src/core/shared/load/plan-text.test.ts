import { describe, expect, test } from 'vitest';
import { formatShape, formatThreshold, parseShape, parseTarget, parseThreshold, parseThresholds } from './plan-text.ts';

describe('plans as text', () => {
  test.each(['constant', 'poisson', 'step:200@10s,400@20s', 'ramp:400', 'spike:2000@20s+5s', 'sine:100@20s'])(
    'the shape %s round-trips',
    (text) => expect(formatShape(parseShape(text, 60_000))).toBe(text),
  );

  test('steps without times split the duration evenly', () => {
    expect(parseShape('step:200,300', 60_000)).toEqual({
      kind: 'step',
      steps: [
        { atMs: 20_000, rate: 200 },
        { atMs: 40_000, rate: 300 },
      ],
    });
  });

  test.each(['p95<250ms', 'p99.9<1s', 'errors<0.5%', 'errors=0'])('the threshold %s round-trips', (text) =>
    expect(formatThreshold(parseThreshold(text))).toBe(text),
  );

  test.each([
    ['p95 < 250 ms', 'p95<250ms'],
    ['P95<250ms', 'p95<250ms'],
    ['p(95)<250ms', 'p95<250ms'],
    ['p99,9 under 1 s', 'p99.9<1s'],
    ['Errors <= 0,5 %', 'errors<0.5%'],
    ['errors: 0', 'errors=0'],
    ['errors <= 0,0 %', 'errors=0'],
    ['error rate<1%', 'errors<1%'],
    ['p95<1,5s, errors<0,5%', 'p95<1.5s errors<0.5%'],
  ])('%s is parsed as %s', (text, meaning) =>
    expect(parseThresholds(text).map(formatThreshold).join(' ')).toBe(meaning),
  );

  test.each(['p95', 'p95<', 'p100<1s', 'p0<1s', 'mean<5ms', 'errors<5', 'p95<0ms', 'errors<0%', 'p95>1s'])(
    '%s is not a threshold',
    (text) => expect(() => parseThreshold(text)).toThrow(expect.objectContaining({ code: 'bad-usage' })),
  );

  test.each([
    'square',
    'step:',
    'step:5@2s,6@1s',
    'constant:5',
    'ramp:fast',
    'spike:5',
    'sine:5@0s',
    'step:400@60s',
    'spike:5@2min+1s',
  ])('%s is not a shape', (text) =>
    expect(() => parseShape(text, 60_000)).toThrow(expect.objectContaining({ code: 'bad-usage' })),
  );

  test('a target is a built-in name or an address', () => {
    const http = { method: 'GET', headers: {}, body: null };
    expect(parseTarget('sync', http, null)).toEqual({ kind: 'sync', work: null });
    expect(parseTarget('http://127.0.0.1:1/a', http, null)).toMatchObject({
      kind: 'http',
      url: 'http://127.0.0.1:1/a',
    });
    expect(parseTarget('localhost:8000/a', http, null)).toMatchObject({ url: 'http://localhost:8000/a' });
    const urlOf = (text: string) => parseTarget(text, http, null);
    expect(urlOf(' Sync ')).toEqual({ kind: 'sync', work: null });
    expect(urlOf('Localhost:8000')).toMatchObject({ url: 'http://Localhost:8000' });
    expect(urlOf('HTTP://localhost:8000')).toMatchObject({ url: 'http://localhost:8000' });
    expect(urlOf('localhost')).toMatchObject({ url: 'http://localhost' });
    expect(urlOf('localhost:8000?x=1')).toMatchObject({ url: 'http://localhost:8000?x=1' });
    expect(urlOf(':8000/a')).toMatchObject({ url: 'http://localhost:8000/a' });
    expect(urlOf('127.0.0.1/a')).toMatchObject({ url: 'http://127.0.0.1/a' });
    expect(() => urlOf('http://fd00::1:8080/')).toThrow(/write an IPv6 address in brackets/);
    expect(() => parseTarget('ftp://a', http, null)).toThrow(expect.objectContaining({ code: 'bad-usage' }));
  });
});
