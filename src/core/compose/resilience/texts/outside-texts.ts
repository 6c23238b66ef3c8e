/** Notes on what a run does beyond the project: its outside calls and its copy. They are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';
import { copyTexts } from '../../sandbox/copy/texts.ts';

export const outsideTexts = {
  ...copyTexts,
  'resilience.outside.calls': [
    'After one {request}, {service} called {host}, outside the project. Expect about {count} such calls, which may send real mail or payments',
    'Après un {request}, {service} a appelé {host}, hors du projet. Prévoyez environ {count} appels, qui peuvent envoyer de vrais courriels ou paiements',
    'Tras un {request}, {service} llamó a {host}, fuera del proyecto. Se prevén unas {count} llamadas, que pueden enviar correos o pagos reales',
  ],
  'resilience.outside.late': [
    'While writes were repeated, {service} called {host}, outside the project. If each write causes that, expect about {count} such calls, which may send real mail or payments',
    'Pendant la répétition des écritures, {service} a appelé {host}, hors du projet. Si chaque écriture en est la cause, prévoyez environ {count} appels, qui peuvent envoyer de vrais courriels ou paiements',
    'Mientras se repetían las escrituras, {service} llamó a {host}, fuera del proyecto. Si cada escritura lo provoca, se prevén unas {count} llamadas, que pueden enviar correos o pagos reales',
  ],
  'resilience.outside.options': [
    '--block-outside refuses calls that leave the project, and --allow-outside accepts them',
    '--block-outside refuse les appels qui sortent du projet, et --allow-outside les accepte',
    '--block-outside rechaza las llamadas que salen del proyecto, y --allow-outside las acepta',
  ],
  'resilience.outside.allowed': [
    'Calls from {service} to {host}, outside the project, are allowed',
    'Les appels de {service} vers {host}, hors du projet, sont autorisés',
    'Se permiten las llamadas de {service} a {host}, fuera del proyecto',
  ],
  'resilience.outside.blocked': [
    'Calls from {service} to {host}, outside the project, are refused during the run. A job that retries them after the run gets through',
    'Les appels de {service} vers {host}, hors du projet, sont refusés pendant le test. Une tâche qui les retente après le test aboutira',
    'Las llamadas de {service} a {host}, fuera del proyecto, se rechazan durante la prueba. Una tarea que las reintente después lo conseguirá',
  ],
  'resilience.outside.block-failed': [
    'The block of the outside failed, so the run was stopped, and some calls may have left the project: {reason}',
    'Le blocage de l’extérieur a échoué : le test a été arrêté, et des appels ont pu sortir du projet : {reason}',
    'El bloqueo del exterior falló, así que la prueba se detuvo y algunas llamadas pudieron salir del proyecto: {reason}',
  ],
  'resilience.outside.earlier-marks': [
    'The marks of the writes before the question begin with {prefix}',
    'Les marques des écritures antérieures à la question commencent par {prefix}',
    'Las marcas de las escrituras anteriores a la pregunta empiezan por {prefix}',
  ],
  'resilience.outside.unseen': [
    'Orrery cannot see whether {names} calls anything outside the project',
    'Orrery ne peut pas voir si {names} appelle un hôte hors du projet',
    'Orrery no puede ver si {names} llama a algo fuera del proyecto',
  ],
} satisfies Record<string, Text>;
