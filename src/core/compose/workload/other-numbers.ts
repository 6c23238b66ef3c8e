/** Gives a request another amount, such as another price. Pure. */
import { isIdField, isToken, replaceFields } from './body-fields.ts';
import { fieldsIn, literalsIn, type Captured } from './learned-requests.ts';

const NUMBER = /^-?\d+(?:(?:[.,]|%2C)\d+)*$/i;

/** Downwards, but not to zero, so that a rating or a quantity stays in its range. */
const neighbourOf = (digit: string): string => String(Number(digit) + (Number(digit) > 1 ? -1 : 1));

/** One request for each number in the body that names no record. Only the last digit changes, so its format stays. */
export const otherNumbers = (request: Captured): Captured[] =>
  [...fieldsIn(request), ...literalsIn(request, 'number')]
    .filter(({ name, value }) => NUMBER.test(value) && !isIdField(name) && !isToken(name))
    .map((field) => ({
      ...request,
      body: replaceFields(request.body, [field], ({ value }) => value.replace(/\d$/, neighbourOf)),
    }));
