import { expect, test } from 'vitest';
import { BrowserSessions } from './browser-sessions.ts';

test('a link signs in one browser, once', () => {
  const sessions = new BrowserSessions();
  const [link, other] = [sessions.newLink(), sessions.newLink()];
  expect(sessions.redeem('guess')).toBeNull();
  expect(sessions.redeem(null)).toBeNull();
  expect(sessions.redeem(link)).not.toBeNull();
  expect(sessions.redeem(link)).toBeNull();
  expect(sessions.redeem(other)).not.toBeNull();
});

test('the cookie alone grants no access: the link’s page can claim the key until its first use', () => {
  const sessions = new BrowserSessions();
  const { cookie, code } = sessions.redeem(sessions.newLink()) ?? expect.fail('not let in');
  expect([sessions.hasCookie(cookie), sessions.hasKey(cookie, null), sessions.hasKey(cookie, cookie)]).toEqual([
    true,
    false,
    false,
  ]);
  expect(sessions.claimKey(cookie, 'guess')).toBeNull();
  expect(sessions.claimKey('another', code)).toBeNull();
  const key = sessions.claimKey(cookie, code);
  expect(sessions.claimKey(cookie, code), 'the answer before was lost').toBe(key);
  expect(sessions.hasKey(cookie, key)).toBe(true);
  expect(sessions.hasKey('another', key)).toBe(false);
  expect(sessions.claimKey(cookie, code)).toBeNull();
});

test('links and browsers beyond the limit replace the oldest', () => {
  const sessions = new BrowserSessions();
  const links = Array.from({ length: 21 }, () => sessions.newLink());
  expect(links.map((link) => sessions.redeem(link) !== null)).toEqual([false, ...Array(20).fill(true)]);
});
