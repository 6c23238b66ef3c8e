/** Why a finding has no script that reproduces it. */
import type { Text } from '../../../shared/texts.ts';
import type { ResilienceMessage } from '../message.ts';

export const scriptTexts: Record<ResilienceMessage['text'], Text> = {
  'resilience.script.relay': [
    'only a relay on {edge} can show it',
    'seul un relais sur {edge} peut le montrer',
    'solo un relé en {edge} puede mostrarlo',
  ],
  'resilience.script.no-trigger': [
    'a script can only fail or hold a statement that changes rows in PostgreSQL, and no such fault has shown it',
    'un script peut seulement faire échouer ou retenir une instruction qui modifie des lignes dans PostgreSQL, et aucune panne de ce type ne l’a montré',
    'un script solo puede hacer fallar o retener una sentencia que cambia filas en PostgreSQL, y ningún fallo así lo ha mostrado',
  ],
  'resilience.script.no-steps': [
    'its requests are too many, or have a large or binary body',
    'ses requêtes sont trop nombreuses, ou ont un corps volumineux ou binaire',
    'sus peticiones son demasiadas o tienen un cuerpo grande o binario',
  ],
  'resilience.script.no-shell': [
    'sh is not installed. On Windows, Git has one',
    'sh n’est pas installé. Sous Windows, Git en fournit un',
    'sh no está instalado. En Windows, Git incluye uno',
  ],
  'resilience.script.no-client': [
    'psql could not be run in {service}: {reason}',
    'psql n’a pas pu être lancé dans {service} : {reason}',
    'no se pudo ejecutar psql en {service}: {reason}',
  ],
  'resilience.script.unshown': [
    'no script has shown it on the copy; the first one ended with “{output}”',
    'aucun script ne l’a montré sur la copie ; le premier s’est terminé par « {output} »',
    'ningún script lo ha mostrado en la copia; el primero terminó con «{output}»',
  ],
  'resilience.script.unsteady': [
    'its script does not pass without the fault, so its failure would prove nothing',
    'son script ne réussit pas sans la panne ; son échec ne prouverait donc rien',
    'su script no pasa sin el fallo, así que su fracaso no probaría nada',
  ],
  'resilience.script.not-run': [
    'the last run on this copy has not shown it; test it again first',
    'le dernier test sur cette copie ne l’a pas montré ; testez-le d’abord de nouveau',
    'la última prueba en esta copia no lo ha mostrado; pruébelo antes de nuevo',
  ],
};
