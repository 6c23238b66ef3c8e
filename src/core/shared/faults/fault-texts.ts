/** Wording that the descriptions of several faults share. */
import type { MessageEffect, ShareKind } from '#protocol/message-effects.ts';
import { briefMs, briefPercent } from '../format.ts';
import type { Translate, Text } from '../texts.ts';

const NAMED_MAX = 3;

export function listNodes(nodes: readonly string[], t: Translate): string {
  const first = nodes.slice(0, NAMED_MAX).join(', ');
  if (nodes.length <= NAMED_MAX) return first;
  const more: Text = ['{first} and {count} more', '{first} et {count} autres', '{first} y {count} más'];
  return t(more, { first, count: nodes.length - NAMED_MAX });
}

const SHARE_TEXTS: Record<ShareKind, Text> = {
  loss: ['{share} lost', '{share} perdus', '{share} perdidos'],
  duplication: ['{share} delivered twice', '{share} livrés deux fois', '{share} entregados dos veces'],
  hang: ['{share} of connections hang', '{share} des connexions sans réponse', '{share} de conexiones sin respuesta'],
  refusal: ['{share} of connections refused', '{share} des connexions refusées', '{share} de conexiones rechazadas'],
  cut: ['{share} of responses cut', '{share} des réponses coupées', '{share} de respuestas cortadas'],
};
const IN_TURN: Text = ['calls cut in turn', 'appels coupés tour à tour', 'llamadas cortadas por turnos'];
const HALFWAY: Text = ['{text} (mid-response)', '{text} (en cours de réponse)', '{text} (a mitad de respuesta)'];
const SOME_HALFWAY: Text = [
  '{text} (some mid-response)',
  '{text} (certaines en cours de réponse)',
  '{text} (algunas a mitad de respuesta)',
];

/** Describes an effect briefly enough to label an edge in the graph, such as `+200 ms` or `10 % lost`. */
export function describeEffect(effect: MessageEffect, t: Translate): string {
  if (effect.kind !== 'delay') {
    const text = t('isInTurn' in effect ? IN_TURN : SHARE_TEXTS[effect.kind], { share: briefPercent(effect.share) });
    return 'halfway' in effect ? t(effect.halfway === 'some' ? SOME_HALFWAY : HALFWAY, { text }) : text;
  }
  const { delayMs, jitterMs } = effect;
  return `+${briefMs(delayMs)}${jitterMs > 0 ? ` ± ${briefMs(jitterMs)}` : ''}`;
}
