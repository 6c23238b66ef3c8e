import { readFile } from 'node:fs/promises';

export default async function count(path) {
  const words = (await readFile(path, 'utf8')).match(/\S+/g);
  return { words: words.length, mean_length: words.join('').length / words.length };
}
