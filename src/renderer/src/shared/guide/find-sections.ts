/** Full-text search over the guide's sections. Pure. */
import MiniSearch from 'minisearch';

/** The text under one heading. `href` is relative to the guide's root, and `page` is the title of its page. */
export type GuideSection = { href: string; page: string; heading: string; text: string };

/** `excerpt` is the passage around the first match: the text before it, the match, and the text after it. */
export type Hit = { section: GuideSection; excerpt: [before: string, match: string, after: string] };

const HITS_MAX = 20;
const EXCERPT = { before: 60, after: 140 };

/** The words with which a question is asked, which say nothing about its subject. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  `a an and are at be can could do does for from get how i if in is it me mean my of on or should that the there this to want
  what when where which who why will with would you your`.split(/\s+/),
);
const WORD = /[\p{L}\p{M}\p{N}]+(?:[-_][\p{L}\p{M}\p{N}]+)*/gu;

/** A word without its case, accents and common English endings, so that "Changing" finds "changes". */
function termOf(word: string): string | null {
  const plain = word.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase();
  return STOP_WORDS.has(plain) ? null : plain.replace(/(?<=.{3})(?:ing|ed|es|e|(?<!s)s)$/, '');
}

/** A flag or error code, such as `port-taken`, counts as a whole and by its parts. */
const termsOf = (word: string): string[] =>
  [...new Set([word, ...word.split(/[-_]/)])].flatMap((part) => termOf(part) ?? []);

/** Indexes the sections. Returns a function that finds those that match a query or question, best first. */
export function createSearch(sections: readonly GuideSection[]): (query: string) => Hit[] {
  const index = new MiniSearch<GuideSection & { id: number }>({
    fields: ['heading', 'page', 'text'],
    tokenize: (text) => text.match(WORD) ?? [],
    processTerm: termsOf,
    searchOptions: {
      boost: { heading: 3, page: 1.5 },
      boostTerm: (term) => (/[-_]/.test(term) ? 10 : 1),
      // The last word may still be incomplete, and a long one may have a typo.
      prefix: (_, at, terms) => at === terms.length - 1,
      fuzzy: (term) => (term.length >= 6 ? 1 : false),
    },
  });
  index.addAll(sections.map((section, id) => ({ ...section, id })));
  return (query) =>
    index
      .search(query)
      .slice(0, HITS_MAX)
      .flatMap(({ id, terms }) => {
        const section = sections[Number(id)];
        return section === undefined ? [] : { section, excerpt: excerptOf(section.text, terms) };
      });
}

function excerptOf(text: string, terms: readonly string[]): Hit['excerpt'] {
  const match = [...text.matchAll(WORD)].find(([word]) => termsOf(word).some((term) => terms.includes(term)));
  const start = match?.index ?? 0;
  const end = start + (match?.[0].length ?? 0);
  const before = text.slice(Math.max(0, start - EXCERPT.before), start);
  const after = text.slice(end, end + EXCERPT.after);
  return [
    start > EXCERPT.before ? before.replace(/^\S*\s/, '… ') : before,
    text.slice(start, end),
    end + EXCERPT.after < text.length ? after.replace(/\s\S*$/, ' …') : after,
  ];
}
