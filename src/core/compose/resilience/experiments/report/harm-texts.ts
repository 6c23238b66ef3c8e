/** What a user loses through a write's weak spot, and the order of its statements. */
import type { Text } from '../../../../shared/texts.ts';
import type { ResilienceMessage } from '../../message.ts';

const told = ([en, fr, es]: Text): Text => [
  `{told, select, success {The user is told that it worked, but} error {The user gets an error for a half-done change:} other {Afterwards,}} ${en}`,
  `{told, select, success {L’utilisateur apprend que tout a réussi, mais} error {L’utilisateur reçoit une erreur pour une modification à moitié faite :} other {Ensuite,}} ${fr}`,
  `{told, select, success {Al usuario se le dice que funcionó, pero} error {El usuario recibe un error por un cambio a medias:} other {Después,}} ${es}`,
];

export const harmTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.write.harm.amount': told([
    '{name} is {count} too {side, select, more {high} other {low}}',
    '{name} est trop {side, select, more {haut} other {bas}} de {count}',
    '{name} queda {count} por {side, select, more {encima} other {debajo}}',
  ]),
  'resilience.write.harm.value': told([
    '{name} has a wrong value',
    '{name} a une valeur fausse',
    '{name} tiene un valor erróneo',
  ]),
  'resilience.write.harm.insert': told([
    '{name} {side, select, more {has {count, plural, one {an extra entry} other {# extra entries}}} other {is missing {count, plural, one {an entry} other {# entries}}}}',
    '{name} a {count, plural, one {# entrée} other {# entrées}} {side, select, more {de trop} other {de moins}}',
    '{name} tiene {count, plural, one {# entrada} other {# entradas}} de {side, select, more {más} other {menos}}',
  ]),
  'resilience.write.harm.delete': told([
    '{name} {side, select, more {has lost} other {still has}} {count, plural, one {# entry} other {# entries}} that should {side, select, more {stay} other {be gone}}',
    '{name} {side, select, more {a perdu} other {garde}} {count, plural, one {# entrée} other {# entrées}} à {side, select, more {conserver} other {supprimer}}',
    '{name} {side, select, more {ha perdido} other {conserva}} {count, plural, one {# entrada} other {# entradas}} que debía {side, select, more {conservar} other {borrar}}',
  ]),
  'resilience.write.harm.call': told([
    '{side, select, more {{name} gets {count, plural, one {an extra call} other {# extra calls}}} other {{count, plural, one {a call} other {# calls}} to {name} never {count, plural, one {arrives} other {arrive}}}}',
    '{name} a été appelé {count, plural, one {une fois} other {# fois}} {side, select, more {de trop} other {de moins}}',
    '{name} se ha llamado {count, plural, one {una vez} other {# veces}} de {side, select, more {más} other {menos}}',
  ]),
  'resilience.write.harm.body': told([
    '{name} is called with different data',
    '{name} est appelé avec d’autres données',
    '{name} se llama con otros datos',
  ]),
  'resilience.write.harm.lost': [
    'The request fails, but it has already deleted data in {name}',
    'La requête échoue, mais elle a déjà supprimé des données dans {name}',
    'La petición falla, pero ya ha borrado datos en {name}',
  ],
  'resilience.write.order.1': ['first request: {names}', 'première requête : {names}', 'primera petición: {names}'],
  'resilience.write.order.2': ['second request: {names}', 'seconde requête : {names}', 'segunda petición: {names}'],
  'resilience.write.order.both': ['both: {names}', 'les deux : {names}', 'ambas: {names}'],
  'resilience.write.order.before': ['before: {names}', 'avant : {names}', 'antes: {names}'],
  'resilience.write.order.fault': ['the fault meets {names}', 'la panne touche {names}', 'el fallo alcanza a {names}'],
  'resilience.write.order.after': ['after: {names}', 'après : {names}', 'después: {names}'],
};
