/** `--allow-outside` and `--block-outside`, and the question at a terminal if neither is given. */
import type { Client } from '#contract/contract.ts';
import type { OutsideAnswer, OutsidePolicy } from '#contract/outside-schema.ts';
import { englishText } from '#core/compose/resilience/texts/texts.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';

export type OutsideOptions = { allowOutside?: true; blockOutside?: true };
type Ports = Pick<CommandPorts, 'stderr' | 'confirm'>;

/** Undefined for a script that gives no answer. Throws `bad-usage`. */
export function outsidePolicyOf(
  { confirm }: Ports,
  { allowOutside, blockOutside }: OutsideOptions,
): OutsidePolicy | undefined {
  if (allowOutside && blockOutside) throwUsageError('use either --allow-outside or --block-outside');
  if (allowOutside || blockOutside) return allowOutside ? 'allow' : 'block';
  return confirm === null ? undefined : 'ask';
}

/** Runs `work`, and meanwhile asks the user, or blocks the outside: also while requests are learned. */
export async function withOutsidePolicy<Result>(
  ports: Ports,
  client: Client,
  policy: OutsidePolicy | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  const closing = new AbortController();
  const block = () => client.stream('outside.block', undefined, closing.signal)[Symbol.asyncIterator]().next();
  async function answerQuestions(): Promise<void> {
    for await (const question of client.stream('outside.follow', undefined, closing.signal)) {
      if (question === null) continue;
      for (const one of question.messages) ports.stderr(`${englishText(one)}.\n`);
      const answer = await ask(ports);
      // If the block fails, the run reports that.
      if (answer === 'block') await block().catch(() => undefined);
      await client.call('outside.answer', { id: question.id, answer });
    }
  }
  try {
    if (policy === 'block') await block();
    if (policy === 'ask') answerQuestions().catch(() => undefined);
    return await work();
  } finally {
    closing.abort();
  }
}

async function ask({ confirm }: Ports): Promise<OutsideAnswer> {
  if (await confirm?.('Allow these calls (--allow-outside)?')) return 'allow';
  return (await confirm?.('Run with the outside blocked (--block-outside)?')) ? 'block' : 'cancel';
}
