/** The headline, and what a finding says beside its weak spots: when they show, and what was logged. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';
import type { FaultName } from '../recording/events.ts';
import { remedyTexts } from './remedy-texts.ts';

/** `names` are `number` connections or services. */
const WHEN: Record<FaultName, Text> = {
  twice: [
    'two copies arrive at once, and {names} is slow',
    'deux copies arrivent en même temps, et {names} est lent',
    'llegan dos copias a la vez, y {names} va lento',
  ],
  slow: ['{names} {number, plural, one {is} other {are}} slow', 'ralentissement de {names}', 'lentitud de {names}'],
  hung: ['{names} {number, plural, one {hangs} other {hang}}', 'blocage de {names}', 'bloqueo de {names}'],
  refused: ['{names} {number, plural, one {is} other {are}} refused', 'refus de {names}', 'rechazo de {names}'],
  cut: ['{names} {number, plural, one {is} other {are}} cut', 'coupure de {names}', 'corte de {names}'],
  restarted: [
    '{names} {number, plural, one {restarts} other {restart}}',
    'redémarrage de {names}',
    'reinicio de {names}',
  ],
  stop: ['{names} {number, plural, one {is} other {are}} stopped', 'arrêt de {names}', 'parada de {names}'],
  kill: [
    '{names} {number, plural, one {is} other {are}} killed',
    'arrêt brutal de {names}',
    'terminación forzada de {names}',
  ],
  start: [
    '{names} {number, plural, one {starts before its} other {start before their}} dependencies',
    'démarrage de {names} avant les dépendances',
    'arranque de {names} antes que las dependencias',
  ],
};

const withCount = ([en, fr, es]: Text): Text => [
  `${en}{total, plural, =0 {} other { ({count} of # writes)}}`,
  `${fr}{total, plural, =0 {} other { ({count} sur # écritures)}}`,
  `${es}{total, plural, =0 {} other { ({count} de # escrituras)}}`,
];

export const findingTexts: Record<ResilienceMessage['text'], Text> = {
  ...remedyTexts,
  ...Object.fromEntries(Object.entries(WHEN).map(([fault, text]) => [`resilience.when.${fault}`, withCount(text)])),
  'resilience.when.call': [
    '{names} is cut at {lost, select, response {the response to } other {}}{name}{after, select, none {} other {, after {after}}}: {count} of {total} times{others, plural, =0 {} one {, and at # other call} other {, and at # other calls}}',
    'coupure de {names} à {lost, select, response {la réponse de } other {}}{name}{after, select, none {} other {, après {after}}} : {count} fois sur {total}{others, plural, =0 {} one {, et à # autre appel} other {, et à # autres appels}}',
    'corte de {names} en {lost, select, response {la respuesta de } other {}}{name}{after, select, none {} other {, tras {after}}}: {count} de {total} veces{others, plural, =0 {} one {, y en # llamada más} other {, y en # llamadas más}}',
  ],
  'resilience.when.always': ['even without a fault', 'même sans panne', 'incluso sin fallo'],
  'resilience.seen.same': ['The same on {names}', 'De même sur {names}', 'Lo mismo en {names}'],
  'resilience.log.nothing': [
    '{names} logged nothing unusual',
    'Rien d’inhabituel dans le journal de {names}',
    'Nada inusual en el registro de {names}',
  ],
  'resilience.log.codes': [
    'Error codes from {names}: {codes}',
    'Codes d’erreur de {names} : {codes}',
    'Códigos de error de {names}: {codes}',
  ],
  'resilience.headline.found': [
    '{count, plural, =0 {No weak spots} one {# weak spot} other {# weak spots}}{review, plural, =0 {} other {, # to review}}',
    '{count, plural, =0 {Aucun point faible} one {# point faible} other {# points faibles}}{review, plural, =0 {} other {, # à examiner}}',
    '{count, plural, =0 {Ningún punto débil} one {# punto débil} other {# puntos débiles}}{review, plural, =0 {} other {, # por revisar}}',
  ],
  'resilience.headline.review': [
    '{review, plural, one {# weak spot} other {# weak spots}} to review',
    '{review, plural, one {# point faible} other {# points faibles}} à examiner',
    '{review, plural, one {# punto débil} other {# puntos débiles}} por revisar',
  ],
  'resilience.headline.ran': [
    '{unfinished, plural, =0 {} other {{ran} of }}{planned, plural, one {# check} other {# checks}} ran{inconclusive, plural, =0 {} other {, # of them inconclusive}}{skipped, plural, =0 {} other {; # left out}}',
    '{ran, plural, one {# vérification faite} other {# vérifications faites}}{unfinished, plural, =0 {} other { sur {planned}}}{inconclusive, plural, =0 {} other {, dont # sans conclusion}}{skipped, plural, =0 {} one { ; # omise} other { ; # omises}}',
    '{ran, plural, one {# comprobación hecha} other {# comprobaciones hechas}}{unfinished, plural, =0 {} other { de {planned}}}{inconclusive, plural, =0 {} other {, # sin conclusión}}{skipped, plural, =0 {} one {; # omitida} other {; # omitidas}}',
  ],
};
