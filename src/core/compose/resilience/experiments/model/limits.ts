/** Reads from a smoke test's requests how often a write may fit before it is refused. Pure. */

/** A larger stock is not used up. */
export const ITEMS_MAX = 100;
/** A limit that shows in no number, such as on the keys of an account, is searched for up to here. */
export const REPEATS_MAX = 5;
/** A whole value in JSON, in a form or in a part of one. A form may have a decimal comma. */
const NUMBER = /(?<=": ?"?|=|\r\n\r\n)\d+(?:(?:\.|%2C|,(?=\d+["\r]))\d+)?(?![^\s",}&])/gi;

const numbersIn = (body: string): number[] =>
  (body.match(NUMBER) ?? []).map((text) => Number(text.replace(/%2C|,/i, '.')));

/**
 * A number in the body of an earlier `step` may be a count, such as the seats of a show. It may also be a total of which
 * `write` takes an amount, such as a payment that is refunded in parts.
 */
export function limitsOf(step: string, write: string): number[] {
  const amounts = numbersIn(write);
  return numbersIn(step)
    .flatMap((total) => [total, ...amounts.map((amount) => Math.floor(total / amount))])
    .filter((count) => Number.isInteger(count) && count >= 1 && count <= ITEMS_MAX);
}
