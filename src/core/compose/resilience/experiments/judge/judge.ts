/** The one judge: an outcome is fine only if a run without a fault gives the same. Pure. */
import { allowanceFor } from './allowances.ts';
import type { Case, Comparison, Verdict } from './verdict.ts';

const BEST_FIRST: Verdict['state'][] = ['fine', 'review', 'unclear', 'weak'];

function verdictOn(judged: Case, comparison: Comparison): Verdict {
  const { isPossible, shown, doubt, loose = [] } = comparison;
  const all = comparison.differences.map((difference) => ({
    difference,
    by: allowanceFor(difference, judged, comparison),
  }));
  const differences = all.flatMap(({ by, difference }) => (by ? [] : difference));
  const reviews = all.flatMap(({ by, difference }) => (by ? { by, difference } : []));
  const isWrong = differences.length > 0 || !isPossible;
  const state = doubt ? 'unclear' : isWrong ? 'weak' : reviews.length + loose.length > 0 ? 'review' : 'fine';
  return { state, differences, reviews, loose, isPossible, ...(shown && { shown }), ...(doubt && { doubt }) };
}

/** The verdict by the allowed outcome that comes closest. */
export function judge(judged: Case): Verdict {
  const rankOf = ({ state }: Verdict): number => BEST_FIRST.indexOf(state);
  return judged.comparisons
    .map((comparison) => verdictOn(judged, comparison))
    .reduce((best, next) => (rankOf(next) < rankOf(best) ? next : best));
}
