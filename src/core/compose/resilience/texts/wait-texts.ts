/** What a run waits for, and why it has changed its pace. These texts are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';

export const waitTexts = {
  'resilience.wait.overdue': [
    '{check} takes longer than the estimated {time}',
    '{check} dépasse la durée estimée de {time}',
    '{check} supera la duración estimada de {time}',
  ],
  'resilience.wait.fault': [
    'holding the fault until enough calls have met it',
    'la panne est maintenue jusqu’à ce qu’assez d’appels l’aient rencontrée',
    'el fallo se mantiene hasta que lo encuentren suficientes llamadas',
  ],
  'resilience.wait.heal': ['healing the faults', 'levée des pannes', 'retirando los fallos'],
  'resilience.wait.restart': [
    'waiting for {names} to restart',
    'en attente du redémarrage de {names}',
    'esperando el reinicio de {names}',
  ],
  'resilience.wait.turn': [
    'waiting for the restart of another check',
    'en attente du redémarrage d’une autre vérification',
    'esperando el reinicio de otra comprobación',
  ],
  'resilience.wait.busy': [
    'waiting for {names} to start, or to finish a batch of work',
    'en attente du démarrage de {names}, ou de la fin d’un lot de travail',
    'esperando a que {names} arranque o termine un lote de trabajo',
  ],
  'resilience.wait.traffic': [
    'waiting for normal traffic on {names}',
    'en attente d’un trafic normal sur {names}',
    'esperando tráfico normal en {names}',
  ],
  'resilience.wait.recovery': [
    'waiting for {names} to recover',
    'en attente du rétablissement de {names}',
    'esperando la recuperación de {names}',
  ],
  'resilience.wait.responses': [
    'waiting for the responses to the writes',
    'en attente des réponses aux écritures',
    'esperando las respuestas a las escrituras',
  ],
  'resilience.wait.rate-limit': [
    'waiting until the rate limit accepts {request} again',
    'en attente que la limite de débit accepte de nouveau {request}',
    'esperando a que el límite de tasa vuelva a aceptar {request}',
  ],
} satisfies Record<string, Text>;
