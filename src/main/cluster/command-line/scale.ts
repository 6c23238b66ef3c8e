/** The `scale` command: changes the settings of the worker autoscaler and prints its status. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import {
  autoscalerBody,
  type AutoscalerChange,
  type AutoscalerSnapshot,
  SCALING_POLICIES,
  type ScalingPolicy,
} from '#protocol/autoscaler.ts';
import { parseDuration, parseNumber, throwUsageError } from '#core/shared/input/parse-values.ts';
import { REPLICAS_MAX, scaleService } from '../../shared/command-line/scale-service.ts';
import { wholeNumber } from '../../shared/command-line/whole-number.ts';
import { callPanel, withPanel } from '../../shared/command-line/panel-client.ts';
import type { RunAction } from '../../shared/command-line/ports.ts';

type Options = {
  policy?: ScalingPolicy;
  threshold?: number;
  min?: number;
  max?: number;
  standby?: number;
  shrinkAfter?: number;
  json?: true;
};

const HELP = `
Without arguments, prints the status of the autoscaler. Omitted options keep their current values.
Policies: erlang-c (queueing model), fixed (always the minimum), grow, grow-shrink, threshold.`;

export function addScaleCommand(program: Command, act: RunAction): void {
  program
    .command('scale')
    .description("turn the worker autoscaler on or off and set its parameters, or scale a project's service")
    .argument('[switch]', "on or off, or a project's service")
    .argument('[replicas]', "the service's number of replicas", wholeNumber(0, REPLICAS_MAX))
    .addOption(new Option('--policy <name>', 'scaling policy').choices(SCALING_POLICIES))
    .option(
      '--threshold <time>',
      'target for the 95th percentile of the response time',
      validatedParser('thresholdMs', parseDuration),
    )
    .option('--min <n>', 'minimum workers', validatedParser('minimum', parseNumber))
    .option('--max <n>', 'maximum workers', validatedParser('maximum', parseNumber))
    .option('--standby <n>', 'warm standby workers', validatedParser('standby', parseNumber))
    .option('--shrink-after <time>', 'scale-down delay', validatedParser('shrinkAfterMs', parseDuration))
    .option('--json', 'print the status of the autoscaler as JSON')
    .addHelpText('after', HELP)
    .action((toggle: string | undefined, replicas: number | undefined, options: Options) => {
      const { threshold, min, max, shrinkAfter, json, ...unrenamed } = options;
      if (toggle !== undefined && replicas !== undefined)
        return act((ports) => withPanel(ports.home, (client) => scaleService(client, ports, toggle, () => replicas)));
      if (toggle !== undefined && toggle !== 'on' && toggle !== 'off')
        throwUsageError(`${toggle} is neither on nor off; a service also needs its number of replicas`);
      const renamed = { thresholdMs: threshold, minimum: min, maximum: max, shrinkAfterMs: shrinkAfter };
      // If the user gave neither `on` nor `off`, `enabled` is undefined and the setting stays unchanged.
      const enabled = toggle === undefined ? undefined : toggle === 'on';
      const specified = Object.entries({ enabled, ...unrenamed, ...renamed }).filter(
        ([, value]) => value !== undefined,
      );
      const change = autoscalerBody.parse(Object.fromEntries(specified));
      return act(async ({ home, stdout }) => {
        const snapshot = await callPanel(home, 'autoscaler.set', change);
        stdout(`${json ? JSON.stringify(snapshot) : describeScaling(snapshot)}\n`);
      });
    });
}

/** Returns an option parser that accepts only values which the autoscaler's schema allows for `name`. */
function validatedParser(name: keyof AutoscalerChange, parse: (text: string) => number): (text: string) => number {
  return (text) => {
    const value = parse(text);
    const checked = autoscalerBody.safeParse({ [name]: value });
    if (checked.success) return value;
    throw new InvalidArgumentError(checked.error.issues.map(({ message }) => message).join('; '));
  };
}

function describeScaling({ settings, active, standby, draining, desired }: AutoscalerSnapshot): string {
  const { enabled, policy, thresholdMs, minimum, maximum, standby: target, shrinkAfterMs } = settings;
  return (
    `autoscaler ${enabled ? `on, ${policy}` : 'off'}: p95 within ${thresholdMs} ms, ${minimum} to ${maximum} workers, ` +
    `${target} standby, scale down after ${shrinkAfterMs / 1_000} s\n` +
    `workers: ${active} active${enabled ? ` of ${desired} desired` : ''}, ${standby} standby, ${draining} draining`
  );
}
