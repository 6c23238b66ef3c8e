/** Computes calculator requests that consist of an operation's name (English, French or Spanish) and its operands. */
import { compute, OVERFLOW, type BinaryOperator } from './expression.ts';
import { fromNumber, toNumber } from './rational.ts';

type Operation = { operator: BinaryOperator | 'sqrt'; min: number; max: number; names: string };
export type OperationRequest = { operation: string; operands: number[] };
export type OperationOutcome = { ok: true; value: number } | { ok: false; reason: string };

/**
 * The supported operations, each with its minimum and maximum operand count and its accepted names (normalised). More
 * than two operands are applied from left to right, as in a − b − c.
 */
const OPERATIONS: Record<string, Operation> = {
  addition: {
    operator: '+',
    min: 1,
    max: 100,
    names: 'addition add plus sum additionner ajouter somme suma sumar adicion',
  },
  subtraction: {
    operator: '-',
    min: 2,
    max: 100,
    names: 'subtraction subtract minus difference soustraction soustraire resta restar sustraccion sustraer diferencia',
  },
  multiplication: {
    operator: '*',
    min: 1,
    max: 100,
    names: 'multiplication multiply times product multiplier produit multiplicacion multiplicar producto',
  },
  division: { operator: '/', min: 2, max: 100, names: 'division divide diviser dividir' },
  power: {
    operator: '**',
    min: 2,
    max: 2,
    names: 'power pow exponentiation puissance potencia potenciacion exponenciacion',
  },
  modulo: { operator: '%', min: 2, max: 2, names: 'modulo mod modulus remainder reste resto' },
  sqrt: { operator: 'sqrt', min: 1, max: 1, names: 'sqrt square_root racine racine_carree raiz raiz_cuadrada' },
};

const BY_NAME = new Map(
  Object.entries(OPERATIONS).flatMap(([title, operation]) =>
    operation.names.split(' ').map((name) => [name, { title, ...operation }] as const),
  ),
);

/** Validates a request. Returns an error message, or null if the request is valid. */
export function checkOperation({ operation, operands }: OperationRequest): string | null {
  const definition = BY_NAME.get(normaliseName(operation));
  if (definition === undefined)
    return `the operation ${operation} is not known; use one of ${Object.keys(OPERATIONS).join(', ')}`;
  const { title, min, max } = definition;
  if (operands.length < min || operands.length > max) {
    return `${title} takes ${min === max ? min : `${min} to ${max}`} operands, not ${operands.length}`;
  }
  return operands.every(Number.isFinite) ? null : 'an operand is not a finite number';
}

/**
 * Computes exactly on the operands' decimals and rounds once. Fails with a reason on division by zero, overflow and
 * roots of negative numbers.
 */
export function computeOperation(request: OperationRequest): OperationOutcome {
  const problem = checkOperation(request);
  const definition = BY_NAME.get(normaliseName(request.operation));
  if (problem !== null || definition === undefined) return fail(problem ?? 'unknown operation');
  const { operator } = definition;
  const [first = { n: 0n, d: 1n }, ...rest] = request.operands.map(fromNumber);
  if (operator === 'sqrt')
    return first.n < 0n ? fail('the root of a negative number') : finiteResult(Math.sqrt(toNumber(first)));
  let value = first;
  for (const next of rest) {
    const outcome = compute(operator, value, next);
    if (typeof outcome === 'string') return fail(outcome);
    value = outcome;
  }
  return finiteResult(toNumber(value));
}

/** The operation as an expression of digits, + - * / and parentheses; null if it cannot be written as one. */
export function expressionOf({ operation, operands }: OperationRequest): string | null {
  const { operator = '' } = BY_NAME.get(normaliseName(operation)) ?? {};
  const terms = operands.map((operand) => (operand < 0 ? `(${operand})` : `${operand}`));
  // Very large and very small numbers are formatted with an exponent, which expressions do not support.
  if (!/^[-+*/]$/.test(operator) || terms.some((term) => term.includes('e'))) return null;
  return terms.join(` ${operator} `);
}

function finiteResult(value: number): OperationOutcome {
  return Number.isFinite(value) ? { ok: true, value } : fail(OVERFLOW);
}

function fail(reason: string): OperationOutcome {
  return { ok: false, reason };
}

/** Lowercases a name, removes its accents and joins its words with `_`. */
function normaliseName(name: string): string {
  const letters = name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  return letters
    .replace(/[\s_-]+/g, ' ')
    .trim()
    .replaceAll(' ', '_');
}
