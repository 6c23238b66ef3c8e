/** What a report says about a cache that a read has filled with the old value. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const cacheTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.seen.read-during': [
    '{request} responds with {status}, but {places} still responds with the old values after {time}',
    '{request} répond {status}, mais {places} répond encore avec les anciennes valeurs après {time}',
    '{request} responde {status}, pero {places} sigue respondiendo con los valores antiguos tras {time}',
  ],
  'resilience.write.when.read-during': [
    'a read runs while {edge} waits before {command}{previous, select, none {} other {, after {previous}}}',
    'une lecture s’exécute pendant que {edge} attend avant {command}{previous, select, none {} other {, après {previous}}}',
    'una lectura se ejecuta mientras {edge} espera antes de {command}{previous, select, none {} other {, tras {previous}}}',
  ],
  'resilience.write.fix.read-during': [
    'A read has put the old value back into the cache before the change was committed. Clear the cache after the COMMIT.',
    'Une lecture a remis l’ancienne valeur dans le cache avant la validation. Videz le cache après le COMMIT.',
    'Una lectura devolvió el valor antiguo a la caché antes de confirmarse el cambio. Vacíe la caché tras el COMMIT.',
  ],
};
