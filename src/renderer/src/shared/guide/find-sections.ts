/** Full-text search over the guide's sections. Pure. */

/** The text under one heading. `href` is relative to the guide's root, and `page` is the title of its page. */
export type GuideSection = { href: string; page: string; heading: string; text: string };

/** `excerpt` is the passage around the first match: the text before it, the match, and the text after it. */
export type Hit = { section: GuideSection; excerpt: [before: string, match: string, after: string] };

const HITS_MAX = 20;
const EXCERPT = { before: 60, after: 140 };
const WEIGHTS = { heading: 20, page: 8 };
/**
 * Cap on how many occurrences of a word count towards a section's score, so that long reference pages do not always
 * rank first.
 */
const OCCURRENCES_MAX = 5;

/**
 * Lowercases text and strips accents. Each character keeps its index, so a match position also applies to the original
 * text.
 */
const normalise = (text: string): string =>
  text.replaceAll(/[À-ž]/g, (letter) => letter.normalize('NFD').charAt(0)).toLowerCase();

/** Returns the sections that contain every word of `query`, best first. */
export function findSections(sections: readonly GuideSection[], query: string): Hit[] {
  const words = normalise(query.normalize()).split(/\s+/).filter(Boolean);
  if (words.length === 0) return [];
  return sections
    .map((section) => ({ section, scores: scoresOf(section, words) }))
    .filter(({ scores }) => scores.every((score) => score > 0))
    .map(({ section, scores }) => ({ section, score: scores.reduce((sum, score) => sum + score) }))
    .sort((a, b) => b.score - a.score)
    .slice(0, HITS_MAX)
    .map(({ section }) => ({ section, excerpt: excerptOf(section.text, words) }));
}

function scoresOf(section: GuideSection, words: readonly string[]): number[] {
  const [page, heading, text] = [normalise(section.page), normalise(section.heading), normalise(section.text)];
  return words.map(
    (word) =>
      (heading.includes(word) ? WEIGHTS.heading : 0) +
      (page.includes(word) ? WEIGHTS.page : 0) +
      Math.min(OCCURRENCES_MAX, text.split(word).length - 1),
  );
}

function excerptOf(text: string, words: readonly string[]): Hit['excerpt'] {
  const normalised = normalise(text);
  const word = words.find((candidate) => normalised.includes(candidate)) ?? '';
  const start = normalised.indexOf(word);
  const end = start + word.length;
  const before = text.slice(Math.max(0, start - EXCERPT.before), start);
  const after = text.slice(end, end + EXCERPT.after);
  return [
    start > EXCERPT.before ? before.replace(/^\S*\s/, '… ') : before,
    text.slice(start, end),
    end + EXCERPT.after < text.length ? after.replace(/\s\S*$/, ' …') : after,
  ];
}
