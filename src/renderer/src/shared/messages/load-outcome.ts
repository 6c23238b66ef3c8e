import type { Messages } from './i18n.ts';

export const loadOutcome = {
  'load.failed': [
    'The test could not run: {reason}',
    'Le test n’a pas pu s’exécuter : {reason}',
    'La prueba no pudo ejecutarse: {reason}',
  ],
  'load.brief.pass': ['passed', 'réussi', 'superada'],
  'load.brief.fail': ['failed', 'échec', 'no superada'],
  'load.brief.all-failed': ['all failed', 'tout a échoué', 'todo falló'],
  'load.brief.inconclusive': ['inconclusive', 'non concluant', 'no concluyente'],
  'load.brief.invalid': ['invalid', 'non valide', 'no válida'],
  'load.brief.none': ['no thresholds', 'sans seuil', 'sin umbrales'],
  'load.summary.pass': [
    'Passed: 95 % of {offered} requests completed within {p95}.',
    'Réussi : 95 % des {offered} requêtes ont reçu leur réponse en {p95}.',
    'Superada: el 95 % de las {offered} peticiones se respondió en {p95}.',
  ],
  'load.summary.fail': [
    'Failed: the run did not meet {thresholds}.',
    'Échec : l’essai n’a pas respecté {thresholds}.',
    'No superada: la prueba no cumplió {thresholds}.',
  ],
  'load.summary.inconclusive': [
    'Inconclusive: {ok} of {offered} requests succeeded{p95, select, none {} other {, p95 {p95}}}.',
    'Non concluant : {ok} requêtes réussies sur {offered}{p95, select, none {} other {, p95 {p95}}}.',
    'No concluyente: {ok} de {offered} peticiones correctas{p95, select, none {} other {, p95 {p95}}}.',
  ],
  'load.summary.invalid': [
    'Invalid: the results do not reflect the target.',
    'Non valide : les résultats ne reflètent pas la cible.',
    'No válida: los resultados no reflejan el objetivo.',
  ],
  'load.summary.none': [
    '{ok} of {offered} requests succeeded{p95, select, none {} other {, 95 % within {p95}}}.',
    '{ok} requêtes sur {offered} ont reçu leur réponse{p95, select, none {} other {, 95 % en {p95}}}.',
    'Se respondieron {ok} de {offered} peticiones{p95, select, none {} other {, el 95 % en {p95}}}.',
  ],
  'load.summary.all-failed': [
    'All {offered} requests failed.',
    'Les {offered} requêtes ont toutes échoué.',
    'Fallaron las {offered} peticiones.',
  ],
  'load.next.all-failed': [
    'Next: check that the target is running and reachable.',
    'Ensuite : vérifiez que la cible tourne et est joignable.',
    'Después: compruebe que el destino funciona y es accesible.',
  ],
  'load.next.refused': [
    'Next: the target returns {status}. Check the path, method, headers and body.',
    'Ensuite : il répond {status}. Vérifiez chemin, méthode, en-têtes et corps.',
    'Después: responde {status}. Compruebe ruta, método, cabeceras y cuerpo.',
  ],
  'load.summary.redirected': [
    'Invalid: the responses were redirects ({redirect}).',
    'Non valide : les réponses étaient des redirections ({redirect}).',
    'No válida: las respuestas eran redirecciones ({redirect}).',
  ],
  'load.next.redirected': [
    'Next: test the redirect target.',
    'Ensuite : testez la cible de la redirection.',
    'Después: pruebe el destino de la redirección.',
  ],
  'load.ended-with-system': [
    'Ended early, because its target was stopped.',
    'Terminé avant la fin prévue, car sa cible a été arrêtée.',
    'Terminó antes porque se detuvo su objetivo.',
  ],
  'load.broke': ['Saturated at {rate}.', 'Saturation à {rate}.', 'Saturación a {rate}.'],
  'load.next.pass': [
    'Next: raise the rate, or kill a node during the run.',
    'Ensuite : un débit plus élevé, ou tuez un nœud pendant le test.',
    'Después: una tasa mayor, o mate un nodo durante la prueba.',
  ],
  'load.next.fail': [
    'Next: add workers or lower the rate, then run again.',
    'Ensuite : ajoutez des workers ou baissez le débit, puis relancez.',
    'Después: añada workers o baje la tasa y repita.',
  ],
  'load.next.inconclusive': ['Next: run it longer.', 'Ensuite : prolongez le test.', 'Después: alargue la prueba.'],
  'load.next.invalid': [
    'Close programs or run fewer nodes, then run again.',
    'Fermez des programmes ou utilisez moins de nœuds, puis relancez.',
    'Cierre programas o use menos nodos y repita.',
  ],
  'load.next.none': [
    'Set thresholds to get a pass or fail result.',
    'Fixez des seuils pour obtenir un verdict.',
    'Fije umbrales para obtener un veredicto.',
  ],
  'load.excluded': [
    'Excluded: {count, plural, one {# run} other {# runs}} (invalid, interrupted or mostly redirects).',
    'Exclus : {count, plural, one {# essai} other {# essais}} (non valide, interrompu ou surtout des redirections).',
    'Excluidas: {count, plural, one {# prueba} other {# pruebas}} (no válida, interrumpida o sobre todo redirecciones).',
  ],
  'load.ratio-alone': [
    'Over the whole run, the {quantile} of the second is {ratio} times that of the first.',
    'Sur tout l’essai, le {quantile} du second est {ratio} fois celui du premier.',
    'En toda la prueba, el {quantile} de la segunda es {ratio} veces el de la primera.',
  ],
  'load.period': [
    'The difference is clearest from {from} s to {to} s ({p}).',
    'La différence est la plus nette de {from} s à {to} s ({p}).',
    'La diferencia es más clara de {from} s a {to} s ({p}).',
  ],
  'load.among-failed.first': [
    'The {quantile} of the first falls among its failed requests.',
    'Le {quantile} du premier tombe parmi ses requêtes en échec.',
    'El {quantile} de la primera cae entre sus peticiones fallidas.',
  ],
  'load.among-failed.second': [
    'The {quantile} of the second falls among its failed requests.',
    'Le {quantile} du second tombe parmi ses requêtes en échec.',
    'El {quantile} de la segunda cae entre sus peticiones fallidas.',
  ],
  'load.within-lag': [
    'The load generator’s lag could have changed the result. Run again when this machine is less busy.',
    'Le retard du générateur de charge a pu changer le résultat. Relancez quand cette machine est moins chargée.',
    'El retraso del generador de carga pudo cambiar el resultado. Repita cuando esta máquina esté menos ocupada.',
  ],
  'load.too-short': [
    'Each side needs {seconds} s of measurements, or five runs.',
    'Chaque côté demande {seconds} s de mesures, ou cinq essais.',
    'Cada lado necesita {seconds} s de mediciones, o cinco pruebas.',
  ],
  'load.related': [
    '{count, plural, one {+# related event} other {+# related events}}',
    '{count, plural, one {+# événement lié} other {+# événements liés}}',
    '{count, plural, one {+# evento relacionado} other {+# eventos relacionados}}',
  ],
  'load.omitted': [
    '{count, plural, one {# more incident is} other {# more incidents are}} listed in the HTML export.',
    '{count, plural, one {# autre incident figure} other {# autres incidents figurent}} dans l’export HTML.',
    '{count, plural, one {# incidente más figura} other {# incidentes más figuran}} en la exportación HTML.',
  ],
  'load.rerun-at': ['Run again at {rate}/s', 'Relancer à {rate}/s', 'Repetir a {rate}/s'],
  'load.details': ['More charts and tables', 'Autres graphiques et tableaux', 'Más gráficos y tablas'],
} satisfies Messages;
