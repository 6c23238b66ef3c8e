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
  slow: [
    '{names} {number, plural, one {is slow} other {are slow}}',
    '{names} {number, plural, one {ralentit} other {ralentissent}}',
    '{names} {number, plural, one {se ralentiza} other {se ralentizan}}',
  ],
  hung: [
    '{names} {number, plural, one {hangs} other {hang}}',
    '{names} {number, plural, one {se bloque} other {se bloquent}}',
    '{names} {number, plural, one {se bloquea} other {se bloquean}}',
  ],
  refused: [
    '{names} {number, plural, one {is refused} other {are refused}}',
    '{names} {number, plural, one {est refusée} other {sont refusées}}',
    '{names} {number, plural, one {se rechaza} other {se rechazan}}',
  ],
  cut: [
    '{names} {number, plural, one {is cut} other {are cut}}',
    '{names} {number, plural, one {est coupée} other {sont coupées}}',
    '{names} {number, plural, one {se corta} other {se cortan}}',
  ],
  frozen: [
    '{names} {number, plural, one {has} other {have}} a frozen replica',
    '{names} {number, plural, one {a} other {ont}} une réplique figée',
    '{names} {number, plural, one {tiene} other {tienen}} una réplica congelada',
  ],
  restarted: [
    '{names} {number, plural, one {restarts} other {restart}}',
    '{names} {number, plural, one {redémarre} other {redémarrent}}',
    '{names} {number, plural, one {se reinicia} other {se reinician}}',
  ],
  stop: [
    '{names} {number, plural, one {is stopped} other {are stopped}}',
    '{names} {number, plural, one {est arrêté} other {sont arrêtés}}',
    '{names} {number, plural, one {se detiene} other {se detienen}}',
  ],
  kill: [
    '{names} {number, plural, one {is killed} other {are killed}}',
    '{names} {number, plural, one {est tué} other {sont tués}}',
    '{names} {number, plural, one {se termina a la fuerza} other {se terminan a la fuerza}}',
  ],
  start: [
    '{names} {number, plural, one {starts before its dependencies} other {start before their dependencies}}',
    '{names} {number, plural, one {démarre avant ses dépendances} other {démarrent avant leurs dépendances}}',
    '{names} {number, plural, one {arranca antes que sus dependencias} other {arrancan antes que sus dependencias}}',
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
    '{names} is cut at {lost, select, response {the response to } other {}}{name}{after, select, none {} other {, after {after}}}{total, plural, =0 {} one {, in {count} of # case} other {, in {count} of # cases}}{others, select, none {} other {; also at {others}}}',
    '{names} est coupée à {lost, select, response {la réponse de } other {}}{name}{after, select, none {} other {, après {after}}}{total, plural, =0 {} other {, dans {count} cas sur #}}{others, select, none {} other { ; aussi à {others}}}',
    '{names} se corta en {lost, select, response {la respuesta de } other {}}{name}{after, select, none {} other {, tras {after}}}{total, plural, =0 {} one {, en {count} de # caso} other {, en {count} de # casos}}{others, select, none {} other {; también en {others}}}',
  ],
  'resilience.when.always': ['even without a fault', 'même sans panne', 'incluso sin fallo'],
  'resilience.log.nothing': [
    '{names} printed nothing unusual',
    'Rien d’inhabituel dans la sortie de {names}',
    'Nada inusual en la salida de {names}',
  ],
  'resilience.log.codes': [
    'Error codes from {names}: {codes}',
    'Codes d’erreur de {names} : {codes}',
    'Códigos de error de {names}: {codes}',
  ],
  'resilience.headline.end': [
    '{end, select, stopped {Stopped early. } aborted {Aborted. } other {}}{text}',
    '{end, select, stopped {Arrêté avant la fin. } aborted {Interrompu. } other {}}{text}',
    '{end, select, stopped {Detenida antes del final. } aborted {Abortada. } other {}}{text}',
  ],
  'resilience.headline.found': [
    '{count, plural, =0 {No weak spots} one {# weak spot} other {# weak spots}}{review, plural, =0 {} other {, # to review}}',
    '{count, plural, =0 {Aucun point faible} one {# point faible} other {# points faibles}}{review, plural, =0 {} other {, # à examiner}}',
    '{count, plural, =0 {Ningún punto débil} one {# punto débil} other {# puntos débiles}}{review, plural, =0 {} other {, # por revisar}}',
  ],
  'resilience.headline.open': [
    '{count, plural, one {# earlier weak spot is} other {# earlier weak spots are}} still open',
    '{count, plural, one {# point faible antérieur reste ouvert} other {# points faibles antérieurs restent ouverts}}',
    '{count, plural, one {# punto débil anterior sigue abierto} other {# puntos débiles anteriores siguen abiertos}}',
  ],
  'resilience.headline.unconfirmed': [
    '{count, plural, one {# fix is} other {# fixes are}} not confirmed',
    '{count, plural, one {# correction n’est pas confirmée} other {# corrections ne sont pas confirmées}}',
    '{count, plural, one {# corrección no está confirmada} other {# correcciones no están confirmadas}}',
  ],
  'resilience.headline.no-other': [
    'this run has found no other{review, plural, =0 {} other {, # to review}}',
    'cet essai n’en a pas trouvé d’autre{review, plural, =0 {} other {, # à examiner}}',
    'esta prueba no ha encontrado otros{review, plural, =0 {} other {, # por revisar}}',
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
