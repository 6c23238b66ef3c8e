import { expect, test } from 'vitest';
import { isLogout } from './har-requests.ts';

test.each([
  '/logout',
  '/users/sign_out',
  '/api/v1/signoff',
  '/Account/LogOff',
  '/index.php?title=Special:UserLogout&returnto=Main',
  '/dologout.php',
  '/auth/logoutall',
  'signOutUser',
])('%s ends a session', (target) => expect(isLogout(target)).toBe(true));

test.each([
  '/catalog-offers',
  '/staff/3/assign_office',
  '/builds/3/log-output',
  '/timesheets/12/sign-off',
  '/reports/0b1e6c52-7d0e-4a53-9c57-2f4f3f6b1c9a/signoff',
  '/signoffs',
  'signOffTimesheet',
])('%s does not', (target) => expect(isLogout(target)).toBe(false));
