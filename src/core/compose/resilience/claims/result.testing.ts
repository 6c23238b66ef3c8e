/** Writes a claim's result as one line. It has message keys and not their texts, so that rewording breaks no test. */
import { factsOf, startsOf, type Check } from '../facts/traffic.testing.ts';
import type { ResilienceMessage } from '../message.ts';
import { joinMessages } from '../texts/texts.ts';
import type { Claim, Result } from './claim.ts';

/** What the caller does, the check that shows it, and the expected summary. */
export type Row = [name: string, check: Check, summary: string];

/** The key, and the values apart from those that name the connection. */
export function keyOf(message: ResilienceMessage): string {
  // Throws for a key without a text, or a text without one of its values.
  joinMessages([message]);
  const { from: _from, to: _to, port: _port, ...values } = message.values ?? {};
  const shown = Object.values(values).join(', ');
  return message.text.replace('resilience.', '') + (shown && `(${shown})`);
}

function partsOf(result: Result): (string | undefined)[] {
  switch (result.is) {
    case 'holds':
      return [`${result.witnesses.length} witnesses`, ...result.basis.map(keyOf)];
    case 'violated': {
      const { description, restsOn, counterexample, label, remedy, topic, ifUnconfirmed } = result;
      const example = `${restsOn} at [${startsOf(counterexample).join(', ')}]`;
      return [
        keyOf(description),
        example,
        label && keyOf(label),
        remedy && keyOf(remedy),
        topic && `topic ${topic}`,
        ifUnconfirmed && `or ${keyOf(ifUnconfirmed)}`,
      ];
    }
    case 'inconclusive': {
      const { reason, awaits, isContrary, isUnused, isFinal } = result;
      return [
        keyOf(reason),
        awaits && `awaits ${awaits}`,
        isContrary && 'contrary',
        isUnused && 'unused',
        isFinal && 'final',
      ];
    }
    case 'unobservable':
      return [keyOf(result.reason)];
    case 'not-applicable':
      return [result.reason];
  }
}

export const summaryOf = (claim: Pick<Claim, 'evaluate'>, check: Check): string => {
  const result = claim.evaluate(factsOf(check));
  return `${result.is}: ${partsOf(result).filter(Boolean).join('; ')}`;
};
