/** The plain results that the counts of an old recording become. */
import type { Text } from '../../../shared/texts.ts';

export const countTexts: Record<string, Text> = {
  'resilience.counted.headline': [
    '{count, plural, one {# stored count of writes is} other {# stored counts of writes are}} in the notes, without a verdict',
    '{count, plural, one {# ancien comptage d’écritures figure} other {# anciens comptages d’écritures figurent}} dans les notes, sans verdict',
    '{count, plural, one {# recuento antiguo de escrituras está} other {# recuentos antiguos de escrituras están}} en las notas, sin veredicto',
  ],
  'resilience.counted.scope': [
    'An earlier release counted the writes of this recording. Its counts are listed without a verdict, and leave out the states of rows. Its checks of kill and twice under traffic are not judged',
    'Une version antérieure a compté les écritures de cet enregistrement. Ses comptages sont listés sans verdict, et sans l’état des lignes. Ses vérifications kill et twice sous trafic ne sont pas évaluées',
    'Una versión anterior contó las escrituras de esta grabación. Sus recuentos se listan sin veredicto, y sin el estado de las filas. Sus comprobaciones kill y twice con tráfico no se evalúan',
  ],
  'resilience.counted.missing': [
    '{request}, {check}: {count} of {total} acknowledged writes {count, plural, one {was} other {were}} missing in {place}',
    '{request}, {check} : {count} écritures acquittées sur {total} manquaient dans {place}',
    '{request}, {check}: faltaban {count} de {total} escrituras confirmadas en {place}',
  ],
  'resilience.counted.repeated': [
    '{request}, {check}: {count} of {total} writes {count, plural, one {was} other {were}} stored more often than normal in {place}',
    '{request}, {check} : {count} écritures sur {total} étaient stockées plus souvent que la normale dans {place}',
    '{request}, {check}: {count} de {total} escrituras estaban guardadas más veces de lo normal en {place}',
  ],
  'resilience.counted.partial': [
    '{request}, {check}: {count} of {total} failed writes {count, plural, one {was} other {were}} missing in {place}, but stored elsewhere',
    '{request}, {check} : {count} écritures en échec sur {total} manquaient dans {place}, mais étaient stockées ailleurs',
    '{request}, {check}: faltaban {count} de {total} escrituras fallidas en {place}, pero estaban guardadas en otro lugar',
  ],
  'resilience.counted.found': [
    '{request}: all {total} acknowledged writes were found in {place}',
    '{request} : les {total} écritures acquittées ont toutes été trouvées dans {place}',
    '{request}: se encontraron las {total} escrituras confirmadas en {place}',
  ],
  'resilience.counted.moved': [
    '{check}: {acknowledged} acknowledged and {failed} failed writes changed {numbers}',
    '{check} : {acknowledged} écritures acquittées et {failed} en échec ont modifié {numbers}',
    '{check}: {acknowledged} escrituras confirmadas y {failed} fallidas cambiaron {numbers}',
  ],
};
