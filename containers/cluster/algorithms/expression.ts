/**
 * The calculator's language: decimal numbers, `+ - * / **`, parentheses and spaces. Other notations are normalised
 * first (expression-signs.ts). Dijkstra's shunting yard compiles it for a stack machine, so nesting cannot overflow the
 * call stack, and input is never evaluated as code.
 *
 * Precedence, lowest first: `+ -` (left), `* /` (left), unary `+ -`, `**` (right; −2**2 is −4).
 */
import { add, divide, fromDecimal, modulo, multiply, negate, power, toNumber, toWhole } from './rational.ts';
import type { Rational } from './rational.ts';
import { normaliseExpression } from './expression-signs.ts';

export const EXPRESSION_LENGTH_MAX = 1_000;
/** Maximum nesting of parentheses. A deeper expression still parses, but evaluating it fails. */
export const EXPRESSION_DEPTH_MAX = 100;

export type BinaryOperator = '+' | '-' | '*' | '/' | '%' | '**';
type Operator = Exclude<BinaryOperator, '%'> | 'negate' | 'identity';
/** A compiled expression. `steps` is in reverse Polish notation, with numbers kept as their source text. */
export type ExpressionProgram = { steps: (string | { operator: Operator })[]; depth: number };
export type Parsed = { ok: true; program: ExpressionProgram } | { ok: false; reason: string };
export type Computed = { ok: true; value: Rational } | { ok: false; reason: string };

const PRECEDENCE: Record<Operator, number> = { '+': 1, '-': 1, '*': 2, '/': 2, negate: 3, identity: 3, '**': 4 };
const TOKEN = /\s*(\d+\.?\d*|\.\d+|\*\*|[-+*/()])/y;

/** Validates and compiles an expression. On failure, the reason gives a 1-based position. */
export function parseExpression(text: string): Parsed {
  if (text.length > EXPRESSION_LENGTH_MAX) return failure(`it is longer than ${EXPRESSION_LENGTH_MAX} characters`);
  if (text.trim() === '') return failure('it is empty');
  const plain = normaliseExpression(text);
  return plain.ok ? new Translator().translate(plain.text) : plain;
}

/** Computes a parsed expression. Fails with a reason on division by zero, overflow and excessive nesting. */
export function evaluateProgram(program: ExpressionProgram): Computed {
  if (program.depth > EXPRESSION_DEPTH_MAX) return failure(`nested deeper than ${EXPRESSION_DEPTH_MAX} parentheses`);
  const stack: Rational[] = [];
  for (const step of program.steps) {
    if (typeof step === 'string') {
      stack.push(fromDecimal(step));
      continue;
    }
    const error = applyOperator(step.operator, stack);
    if (error !== null) return failure(error);
  }
  const value = stack[0];
  if (value === undefined || stack.length !== 1) return failure('it is incomplete');
  return Number.isFinite(toNumber(value)) ? { ok: true, value } : failure(OVERFLOW);
}

/** Formats a result: exact integers in full, other values with double precision. */
export function formatValue(value: Rational): string {
  const whole = toWhole(value);
  if (whole !== null && value.isRounded !== true) return String(whole);
  const number = toNumber(value);
  // Use exponent notation for large doubles: written out in full, they would show spurious digits.
  return Number.isInteger(number) && !Number.isSafeInteger(number) ? number.toExponential() : String(number);
}

export const OVERFLOW = 'overflow: the value is beyond what a double holds';
const DIVISION_BY_ZERO = 'division by zero';

/** Returns the result of one operation, or an error message. The remainder has the divisor's sign. */
export function compute(operator: BinaryOperator, left: Rational, right: Rational): Rational | string {
  switch (operator) {
    case '+':
      return add(left, right);
    case '-':
      return add(left, negate(right));
    case '*':
      return multiply(left, right);
    case '/':
      return right.n === 0n ? DIVISION_BY_ZERO : divide(left, right);
    case '%':
      return right.n === 0n ? DIVISION_BY_ZERO : modulo(left, right);
    case '**':
      return power(left, right) ?? describeInvalidPower(left, right);
  }
}

function describeInvalidPower(base: Rational, exponent: Rational): string {
  if (base.n === 0n) return DIVISION_BY_ZERO;
  return base.n < 0n && toWhole(exponent) === null ? 'this power has no real value' : OVERFLOW;
}

/** Replaces the operands on top of the stack with the result. Returns an error message, or null on success. */
function applyOperator(operator: Operator, stack: Rational[]): string | null {
  const right = stack.pop();
  const isUnary = operator === 'negate' || operator === 'identity';
  const left = isUnary ? right : stack.pop();
  if (left === undefined || right === undefined) return 'it is incomplete';
  const value = isUnary ? applySign(operator, right) : compute(operator, left, right);
  if (typeof value === 'string') return value;
  stack.push(value);
  return null;
}

/** Applies a unary minus (`negate`) or a unary plus (`identity`). */
function applySign(operator: 'negate' | 'identity', operand: Rational): Rational {
  return operator === 'negate' ? negate(operand) : operand;
}

/** Compiles an expression to reverse Polish notation with the shunting yard algorithm. */
class Translator {
  readonly #steps: ExpressionProgram['steps'] = [];
  /** Stack of the operators and open parentheses that have not been emitted yet. */
  readonly #operatorStack: (Operator | '(')[] = [];
  #depth = 0;
  #depthMax = 0;
  #expectsOperand = true;

  translate(text: string): Parsed {
    TOKEN.lastIndex = 0;
    while (TOKEN.lastIndex < text.length) {
      const from = TOKEN.lastIndex;
      const token = TOKEN.exec(text)?.[1];
      if (token === undefined) return failure(`a lone point at position ${from + 1}`);
      const problem = this.#expectsOperand ? this.#readOperand(token) : this.#readOperator(token);
      if (problem !== null) return failure(`${problem} at position ${TOKEN.lastIndex - token.length + 1}`);
    }
    if (this.#expectsOperand) return failure('a number is missing at the end');
    if (this.#depth > 0) return failure(`${this.#depth} parenthesis not closed`);
    this.#emitOperators(0);
    return { ok: true, program: { steps: this.#steps, depth: this.#depthMax } };
  }

  /** Consumes a token where an operand is expected. Returns an error message, or null on success. */
  #readOperand(token: string): string | null {
    if (token === '(') {
      this.#operatorStack.push('(');
      this.#depthMax = Math.max(this.#depthMax, ++this.#depth);
    } else if (token === '-' || token === '+') {
      this.#operatorStack.push(token === '-' ? 'negate' : 'identity');
    } else if (isOperator(token) || token === ')') {
      return `a number is missing before ${token}`;
    } else {
      this.#steps.push(token);
      this.#expectsOperand = false;
    }
    return null;
  }

  /** Consumes a token that follows an operand. Returns an error message, or null on success. */
  #readOperator(token: string): string | null {
    if (token === ')') {
      if (this.#depth === 0) return 'a closing parenthesis without an opening one';
      this.#emitOperators(0);
      this.#operatorStack.pop();
      this.#depth--;
      return null;
    }
    if (!isOperator(token)) return `an operator is missing before ${token}`;
    // `**` is right-associative, so it does not pop an operator of equal precedence.
    this.#emitOperators(token === '**' ? PRECEDENCE['**'] + 1 : PRECEDENCE[token]);
    this.#operatorStack.push(token);
    this.#expectsOperand = true;
    return null;
  }

  /** Pops and emits the stacked operators with at least this precedence, stopping at the last open parenthesis. */
  #emitOperators(precedence: number): void {
    for (;;) {
      const top = this.#operatorStack.at(-1);
      if (top === undefined || top === '(' || PRECEDENCE[top] < precedence) return;
      this.#steps.push({ operator: top });
      this.#operatorStack.pop();
    }
  }
}

function isOperator(token: string): token is Exclude<BinaryOperator, '%'> {
  return token === '+' || token === '-' || token === '*' || token === '/' || token === '**';
}

function failure(reason: string): { ok: false; reason: string } {
  return { ok: false, reason };
}
