/** Texts of the runner: its repairs and its suspicions. They are part of `resilienceTexts`. Pure. */
import type { Text } from '../../../shared/texts.ts';
import { waitTexts } from './wait-texts.ts';

export const repairTexts = {
  ...waitTexts,
  'resilience.note.repaired.down': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, because it had exited',
    'Orrery a redémarré {service} {count} fois, car il s’était arrêté',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, porque había terminado',
  ],
  'resilience.note.repaired.weak-spot': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, because it did not recover from a fault',
    'Orrery a redémarré {service} {count} fois, car il ne se remettait pas d’une panne',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, porque no se recuperaba de un fallo',
  ],
  'resilience.note.repaired.requests': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, because its requests kept failing or hanging',
    'Orrery a redémarré {service} {count} fois, car ses requêtes échouaient ou restaient sans réponse',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, porque sus peticiones seguían fallando o sin respuesta',
  ],
  'resilience.note.repaired.calls': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, because its own calls or messages had failed or stopped',
    'Orrery a redémarré {service} {count} fois, car ses propres appels ou messages échouaient ou avaient cessé',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, porque sus propias llamadas o mensajes fallaban o habían cesado',
  ],
  'resilience.note.repaired.address': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, to return it to its IP address',
    'Orrery a redémarré {service} {count} fois, pour lui rendre son adresse IP',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, para devolverle su dirección IP',
  ],
  'resilience.note.repaired.unknown': [
    'Orrery restarted {service} {count, plural, one {once} other {# times}}, because traffic was not as before the faults',
    'Orrery a redémarré {service} {count} fois, car le trafic n’était plus comme avant les pannes',
    'Orrery reinició {service} {count, plural, one {una vez} other {# veces}}, porque el tráfico no era como antes de los fallos',
  ],
  'resilience.note.not-repaired': [
    'Traffic on {edges} was not as before the faults. The services kept working, so Orrery restarted none for that',
    'Le trafic sur {edges} n’était plus comme avant les pannes. Les services fonctionnaient toujours, Orrery n’en a donc redémarré aucun pour cela',
    'El tráfico en {edges} no era como antes de los fallos. Los servicios seguían funcionando, así que Orrery no reinició ninguno por ello',
  ],
  'resilience.note.clients-left': [
    'The requests that another client sent from outside stopped, so the run ended early. Such traffic must last for the whole run',
    'Les requêtes qu’un autre client envoyait de l’extérieur ont cessé, le test a donc été écourté. Ce trafic doit durer pendant tout le test',
    'Las peticiones que otro cliente enviaba desde fuera cesaron, así que la prueba terminó antes. Ese tráfico debe durar toda la prueba',
  ],
  'resilience.note.left-untested': [
    'The requests from outside have stopped, so Orrery could not check that the project works as before: {names}',
    'Les requêtes extérieures ont cessé, Orrery n’a donc pas pu vérifier que le projet fonctionne comme avant : {names}',
    'Las peticiones externas han cesado, así que Orrery no pudo comprobar que el proyecto funciona como antes: {names}',
  ],
  'resilience.suspicion.missing': [
    '{count} of {total} acknowledged {request} {count, plural, one {has} other {have}} not reached {places}; late writes get {time}',
    '{count} {request} acquittés sur {total} n’ont pas atteint {places} ; les écritures en retard disposent de {time}',
    '{count} de {total} {request} confirmados no han llegado a {places}; las escrituras tardías disponen de {time}',
  ],
  'resilience.suspicion.stuck': [
    '{count} of {total} acknowledged {request} {count, plural, one {is} other {are}} unfinished in {places}; late writes get {time}',
    '{count} {request} acquittés sur {total} restent inachevés dans {places} ; les écritures en retard disposent de {time}',
    '{count} de {total} {request} confirmados siguen sin terminar en {places}; las escrituras tardías disponen de {time}',
  ],
  'resilience.suspicion.partial': [
    '{count} failed {request} {count, plural, one {is} other {are}} half stored, with rows missing in {places}; late writes get {time}',
    '{count} {request} en échec sont à moitié stockés : il manque des lignes dans {places} ; les écritures en retard disposent de {time}',
    '{count} {request} fallidos están guardados a medias: faltan filas en {places}; las escrituras tardías disponen de {time}',
  ],
} satisfies Record<string, Text>;
