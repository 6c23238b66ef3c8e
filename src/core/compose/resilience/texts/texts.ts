/** Messages of a resilience report in English, French and Spanish. Stored reports refer to the keys. Pure. */
import { translator, type Text } from '../../../shared/texts.ts';
import { CLAIMS } from '../claims/claims.ts';
import { experimentTexts } from '../experiments/report/texts.ts';
import { auditTexts } from '../legacy/audit-texts.ts';
import { countTexts } from '../legacy/count-texts.ts';
import { countedWeaknessTexts } from '../legacy/weakness-texts.ts';
import type { ResilienceMessage } from '../message.ts';
import { dataTexts } from './data-texts.ts';
import { discoveryTexts } from './discovery-texts.ts';
import { findingTexts } from './finding-texts.ts';
import { learningTexts } from './learning-texts.ts';
import { legacyTexts } from './legacy-texts.ts';
import { preflightTexts } from '../facts/preflight-texts.ts';
import { outsideTexts } from './outside-texts.ts';
import { repairTexts } from './repair-texts.ts';
import { cacheTexts } from './cache-texts.ts';
import { followUpTexts } from './follow-up-texts.ts';
import { replicaTexts } from './replica-texts.ts';
import { writeRemedies } from './write-remedies.ts';
import { trafficTexts } from './traffic-texts.ts';
import { scriptTexts } from './script-texts.ts';

export const resilienceTexts: Record<ResilienceMessage['text'], Text> = {
  ...Object.fromEntries(CLAIMS.flatMap(({ texts }) => Object.entries(texts))),
  ...trafficTexts,
  ...dataTexts,
  ...auditTexts,
  ...countTexts,
  ...countedWeaknessTexts,
  ...experimentTexts,
  ...preflightTexts,
  ...discoveryTexts,
  ...learningTexts,
  ...legacyTexts,
  ...repairTexts,
  ...replicaTexts,
  ...cacheTexts,
  ...followUpTexts,
  ...writeRemedies,
  ...scriptTexts,
  ...findingTexts,
  ...outsideTexts,
  /** Shows an error message as it is, without translation. */
  'resilience.said.quote': ['{text}', '{text}', '{text}'],
  'resilience.said.fails': ['fails: {names}', 'échoue : {names}', 'falla: {names}'],
  'resilience.said.stalls': ['waits: {names}', 'attend : {names}', 'espera: {names}'],
  'resilience.said.fails-partly': [
    'fails intermittently: {names}',
    'échoue parfois : {names}',
    'falla a veces: {names}',
  ],
  'resilience.said.slower': ['gets slower: {names}', 'ralentit : {names}', 'va más lento: {names}'],
  'resilience.said.same': ['works: {names}', 'fonctionne : {names}', 'funciona: {names}'],
  'resilience.said.few': ['too few requests', 'trop peu de requêtes', 'muy pocas peticiones'],
  'resilience.said.silent': [
    'no request used the connection',
    'aucune requête n’a utilisé la connexion',
    'ninguna petición usó la conexión',
  ],
  'resilience.said.starting': [
    'the service did not come back in time',
    'le service n’est pas revenu à temps',
    'el servicio no volvió a tiempo',
  ],
  'resilience.said.added': [
    '{name} +{time} ({factor} ×)',
    '{name} +{time} ({factor} ×)',
    '{name} +{time} ({factor} ×)',
  ],
  'resilience.said.in-a-row': ['{calls} calls in a row', '{calls} appels à la suite', '{calls} llamadas seguidas'],
  'resilience.said.unnoticed': ['no effect upstream', 'aucun effet en amont', 'sin efecto aguas arriba'],
  'resilience.said.gives-up': ['times out after {time}', 'timeout après {time}', 'timeout tras {time}'],
  'resilience.said.lets-go': ['continues without a response', 'continue sans réponse', 'sigue sin respuesta'],
  'resilience.said.attempts': ['{count} attempts', '{count} tentatives', '{count} intentos'],
  'resilience.said.waits': ['no timeout within {time}', 'aucun timeout en {time}', 'sin timeout en {time}'],
  'resilience.said.revived': [
    'the caller exits and is restarted',
    'l’appelant s’arrête, puis est relancé',
    'el cliente termina y se reinicia',
  ],
  'resilience.said.outage': ['outage of {time}', 'panne de {time}', 'caída de {time}'],
  'resilience.said.back': ['recovers after {time}', 'rétabli après {time}', 'se recupera tras {time}'],

  'resilience.origins.needs': ['fails without it: {names}', 'échoue sans elle : {names}', 'falla sin ella: {names}'],
  'resilience.origins.spares': [
    'works without it: {names}',
    'fonctionne sans elle : {names}',
    'funciona sin ella: {names}',
  ],
  'resilience.origins.passes': ['uses it: {names}', 'l’utilise : {names}', 'la usa: {names}'],

  'resilience.unconfirmed.requests': [
    'this run did not test {names}',
    'ce test n’a pas couvert {names}',
    'esta prueba no cubrió {names}',
  ],
  'resilience.unconfirmed.faults': [
    'it showed after {names}, which this run left out',
    'il est apparu après {names}, que ce test a omis',
    'apareció tras {names}, que esta prueba omitió',
  ],
  'resilience.unconfirmed.connections': [
    'it showed after errors on {before, plural, one {# connection} other {# connections}}, and this fault met {now}',
    'il est apparu après des erreurs sur {before, plural, one {# connexion} other {# connexions}}, et cette panne en a touché {now}',
    'apareció tras errores en {before, plural, one {# conexión} other {# conexiones}}, y este fallo alcanzó {now}',
  ],
  'resilience.unconfirmed.outage': [
    'it showed after an outage of {before}, and this one lasted {now}',
    'il est apparu après une panne de {before}, et celle-ci a duré {now}',
    'apareció tras una caída de {before}, y esta duró {now}',
  ],
  'resilience.unconfirmed.chance': [
    'it depends on where the fault interrupts a request, which no retest can repeat',
    'il dépend de l’endroit où la panne interrompt une requête, ce qu’aucun nouveau test ne peut reproduire',
    'depende del punto en que el fallo interrumpe una petición, y ninguna nueva prueba puede repetirlo',
  ],
  'resilience.unconfirmed.hidden': [
    'another weak spot may hide it',
    'un autre point faible peut le masquer',
    'otro punto débil puede ocultarlo',
  ],
  'resilience.unconfirmed.untested': [
    'the check saw nothing that could have shown it',
    'la vérification n’a rien vu qui aurait pu le montrer',
    'la comprobación no vio nada que hubiera podido mostrarlo',
  ],

  'resilience.worse.weak': ['new weak spot: {kinds}', 'nouveau point faible : {kinds}', 'nuevo punto débil: {kinds}'],
  'resilience.worse.fails': ['requests now fail', 'des requêtes échouent désormais', 'ahora fallan peticiones'],
  'resilience.worse.addedMs': [
    'slower by {now}, before {before}',
    'plus lent de {now}, avant {before}',
    'más lento en {now}, antes {before}',
  ],
  'resilience.worse.givesUpAfterMs': [
    'times out after {now}, before {before}',
    'timeout après {now}, avant {before}',
    'timeout tras {now}, antes {before}',
  ],
  'resilience.worse.longestWaitMs': [
    'a call waits {now}, before at most {before}',
    'un appel attend {now}, avant au plus {before}',
    'una llamada espera {now}, antes como máximo {before}',
  ],
  'resilience.worse.recoveredMs': [
    'recovers after {now}, before {before}',
    'rétabli après {now}, avant {before}',
    'se recupera tras {now}, antes {before}',
  ],

  'resilience.note.unwell': [
    'The project did not recover after {done} of {of} trials; the others were not run',
    'Le projet ne s’est pas remis après {done} essais sur {of} ; les autres n’ont pas eu lieu',
    'El proyecto no se recuperó tras {done} de {of} pruebas; las demás se omitieron',
  ],

  'resilience.said.added-at-least': ['{name} at least +{time}', '{name} au moins +{time}', '{name} al menos +{time}'],
  'resilience.said.not-judged': [
    'too few requests to judge: {names}',
    'trop peu de requêtes pour juger : {names}',
    'muy pocas peticiones para juzgar: {names}',
  ],
  'resilience.said.not-in-force': [
    'the fault was not in force: requests passed unaffected',
    'la panne n’était pas active : des requêtes sont passées intactes',
    'el fallo no estaba activo: las peticiones pasaron intactas',
  ],
  'resilience.said.not-restarted': [
    'the service was not restarted',
    'le service n’a pas été redémarré',
    'el servicio no se reinició',
  ],
  'resilience.said.ended-early': [
    'the fault ended before the check did',
    'la panne a pris fin avant la vérification',
    'el fallo terminó antes que la comprobación',
  ],
  'resilience.said.recovery-unseen': [
    'no request after the fault showed recovery',
    'aucune requête après la panne n’a montré de reprise',
    'ninguna petición tras el fallo mostró recuperación',
  ],
  'resilience.said.unsettled': [
    'the project did not return to normal after this fault',
    'le projet n’est pas revenu à la normale après cette panne',
    'el proyecto no volvió a la normalidad tras este fallo',
  ],

  'resilience.summary.none': [
    'No weak spots in {judged} of {checks} checks',
    'Aucun point faible dans {judged} vérifications sur {checks}',
    'Ningún punto débil en {judged} de {checks} comprobaciones',
  ],
  'resilience.summary.one': [
    '1 weak spot in {judged} of {checks} checks',
    '1 point faible dans {judged} vérifications sur {checks}',
    '1 punto débil en {judged} de {checks} comprobaciones',
  ],
  'resilience.summary.many': [
    '{count} weak spots in {judged} of {checks} checks',
    '{count} points faibles dans {judged} vérifications sur {checks}',
    '{count} puntos débiles en {judged} de {checks} comprobaciones',
  ],
  'resilience.summary.nothing': [
    'Inconclusive: none of {checks} checks could be judged',
    'Non concluant : aucune des {checks} vérifications n’a pu être jugée',
    'No concluyente: no se pudo juzgar ninguna de las {checks} comprobaciones',
  ],
  'resilience.summary.inconclusive': [
    '{inconclusive} inconclusive',
    '{inconclusive} sans conclusion',
    '{inconclusive} sin conclusión',
  ],
  'resilience.summary.untested': ['not tested: {list}', 'non testé : {list}', 'sin probar: {list}'],
  'resilience.summary.outages': [
    'longer outages of {names}',
    'pannes plus longues de {names}',
    'cortes más largos de {names}',
  ],
  'resilience.summary.silent': [
    '{names} (no connection seen)',
    '{names} (aucune connexion vue)',
    '{names} (ninguna conexión vista)',
  ],
  'resilience.summary.unreached': [
    'faults {names} (not selected, or not reached)',
    'pannes {names} (hors sélection, ou non atteintes)',
    'fallos {names} (fuera de la selección, o no alcanzados)',
  ],
  'resilience.summary.faults': [
    'faults {names} (not selected)',
    'pannes {names} (hors sélection)',
    'fallos {names} (fuera de la selección)',
  ],

  'resilience.untested.excluded': ['not selected', 'hors sélection', 'fuera de la selección'],
  'resilience.untested.failing': ['fails without a fault', 'échoue sans panne', 'falla sin provocar un fallo'],
  'resilience.untested.rare': [
    'idle, or used too rarely',
    'inactive, ou trop rarement utilisée',
    'inactiva, o usada muy rara vez',
  ],
  'resilience.untested.replicas': [
    'between replicas of one service',
    'entre répliques d’un même service',
    'entre réplicas de un mismo servicio',
  ],
  'resilience.untested.external': ['leaves the project', 'sort du projet', 'sale del proyecto'],

  'resilience.baseline.added': ['not in the baseline', 'absent de la référence', 'no está en la referencia'],
  'resilience.baseline.not-run': [
    'a weak spot; the earlier run has no verdict for this check',
    'un point faible ; le test précédent n’a pas de verdict pour cette vérification',
    'un punto débil; la prueba anterior no tiene veredicto para esta comprobación',
  ],
  'resilience.baseline.gone': [
    'the connection was not seen in this run',
    'la connexion n’a pas été vue cette fois',
    'la conexión no se vio esta vez',
  ],
  'resilience.baseline.unclear': ['inconclusive in this run', 'non concluant cette fois', 'no concluyente esta vez'],

  'resilience.comparison.worse': [
    'Worse than {file}: {count}; checks compared: {compared}',
    'Pire que {file} : {count} ; vérifications comparées : {compared}',
    'Peor que {file}: {count}; comprobaciones comparadas: {compared}',
  ],
  'resilience.comparison.same': [
    'Nothing is worse than {file}; checks compared: {compared}',
    'Rien n’est pire que {file} ; vérifications comparées : {compared}',
    'Nada es peor que {file}; comprobaciones comparadas: {compared}',
  ],
  'resilience.comparison.open': [
    '{open, plural, one {# weak spot is} other {# weak spots are}} still open, and no check is worse than {file}; checks compared: {compared}',
    '{open, plural, one {# point faible reste ouvert} other {# points faibles restent ouverts}}, et aucune vérification n’est pire que {file} ; vérifications comparées : {compared}',
    '{open, plural, one {# punto débil sigue abierto} other {# puntos débiles siguen abiertos}}, y ninguna comprobación es peor que {file}; comprobaciones comparadas: {compared}',
  ],
  'resilience.comparison.nothing': [
    'Inconclusive: no check could be compared with {file}',
    'Non concluant : aucune vérification n’a pu être comparée à {file}',
    'No concluyente: ninguna comprobación se pudo comparar con {file}',
  ],
  'resilience.comparison.not-compared': [
    'could not be compared: {count}',
    'comparaison impossible : {count}',
    'no se pudieron comparar: {count}',
  ],
  'resilience.comparison.unconfirmed': [
    'fix not confirmed: {edge}, {fault}',
    'correction non confirmée : {edge}, {fault}',
    'corrección sin confirmar: {edge}, {fault}',
  ],
  'resilience.comparison.unreached': [
    'not run this time: {count}',
    'non exécutées cette fois : {count}',
    'sin ejecutar esta vez: {count}',
  ],
  'resilience.comparison.excluded': [
    'not selected: {count}',
    'hors sélection : {count}',
    'fuera de la selección: {count}',
  ],
  'resilience.comparison.new': [
    'not in the baseline: {count}',
    'hors référence : {count}',
    'fuera de la referencia: {count}',
  ],

  'resilience.note.untestable': [
    'Cannot be tested: {edges}; the summary gives the reasons',
    'Ne peut pas être testé : {edges} ; le résumé donne les raisons',
    'No se puede probar: {edges}; el resumen da los motivos',
  ],
  'resilience.note.unknown': [
    'Selected, but not seen: {edges}',
    'Sélectionné, mais pas vu : {edges}',
    'Seleccionado, pero no visto: {edges}',
  ],
  'resilience.note.silent': [
    'No connection of these services was seen: {names}',
    'Aucune connexion de ces services n’a été vue : {names}',
    'No se vio ninguna conexión de estos servicios: {names}',
  ],
  'resilience.note.unreached': [
    'No response to {request}: {reason}',
    'Aucune réponse à {request} : {reason}',
    'Sin respuesta a {request}: {reason}',
  ],
  'resilience.note.stopped': [
    'The run was stopped before its end',
    'Le test a été arrêté avant la fin',
    'La prueba se detuvo antes de terminar',
  ],
  'resilience.note.other-fault': [
    'The run ended early because another fault was injected',
    'Le test a été interrompu car une autre panne a été injectée',
    'La prueba terminó antes porque se inyectó otro fallo',
  ],
  'resilience.note.left-broken': [
    'The project does not work as it did before the run, and Orrery could not restore it: {names}',
    'Le projet ne fonctionne plus comme avant le test, et Orrery n’a pas pu le rétablir : {names}',
    'El proyecto no funciona como antes de la prueba y Orrery no pudo restablecerlo: {names}',
  ],
};

const english = translator(resilienceTexts, 'en');
export const englishText = ({ text, values }: ResilienceMessage): string => english(text, values);

/** Translates messages and joins them into one line. */
export const joinMessages = (
  messages: readonly ResilienceMessage[],
  translate: (item: ResilienceMessage) => string = englishText,
): string => messages.map(translate).join('; ');
