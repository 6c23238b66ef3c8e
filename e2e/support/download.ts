/** Saves a file from the window. In Electron, a path takes the place of the native dialog, which cannot be automated. */
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test, type Locator } from '@playwright/test';
import { applications } from './hosts.ts';

export async function download(button: Locator): Promise<{ name: string; content: Buffer }> {
  const page = button.page();
  const application = applications.get(page.context());
  if (application === undefined) {
    const [file] = await Promise.all([page.waitForEvent('download'), button.click()]);
    return { name: file.suggestedFilename(), content: readFileSync(await file.path()) };
  }
  const file = test.info().outputPath('download');
  mkdirSync(path.dirname(file), { recursive: true });
  const pending = await application.evaluateHandle(
    ({ session }, savePath) => ({
      name: new Promise<string>((resolve, reject) => {
        session.defaultSession.once('will-download', (_event, item) => {
          const name = item.getFilename();
          item.setSavePath(savePath);
          item.once('done', (_done, state) => (state === 'completed' ? resolve(name) : reject(new Error(state))));
        });
      }),
    }),
    file,
  );
  await button.click();
  return { name: await pending.evaluate(({ name }) => name), content: readFileSync(file) };
}
