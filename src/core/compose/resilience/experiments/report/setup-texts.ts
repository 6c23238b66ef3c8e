/** What a finding says about two requests that Orrery has changed, or sent from a state of its own making. */
import type { Text } from '../../../../shared/texts.ts';
import type { Setup } from '../../recording/experiment-events.ts';

export const setupTexts: Record<`resilience.write.setup.${Setup}`, Text> = {
  'resilience.write.setup.last-item': [
    'There is room for only one of them',
    'Il ne reste de place que pour l’une des deux',
    'Solo queda sitio para una de las dos',
  ],
  'resilience.write.setup.users': [
    'They come from two users',
    'Elles viennent de deux utilisateurs',
    'Vienen de dos usuarios',
  ],
  'resilience.write.setup.records': [
    'They concern different records',
    'Elles portent sur des enregistrements différents',
    'Afectan a registros distintos',
  ],
  'resilience.write.setup.choice': [
    'One of them has another id than in the smoke test',
    'L’une d’elles porte un autre identifiant que dans le test',
    'Una de ellas lleva un identificador distinto del de la prueba',
  ],
  'resilience.write.setup.same-record': [
    'They concern the same record',
    'Elles portent sur le même enregistrement',
    'Afectan al mismo registro',
  ],
  'resilience.write.setup.mutual': [
    'Two users send them, and each names the other',
    'Deux utilisateurs les envoient, et chacun nomme l’autre',
    'Las envían dos usuarios, y cada uno nombra al otro',
  ],
  'resilience.write.setup.swapped': [
    'They name two records in opposite orders',
    'Elles nomment deux enregistrements dans des ordres opposés',
    'Nombran dos registros en orden opuesto',
  ],
  'resilience.write.setup.texts': [
    'They send different values',
    'Elles envoient des valeurs différentes',
    'Envían valores distintos',
  ],
  'resilience.write.setup.fields': [
    'They change different fields',
    'Elles modifient des champs différents',
    'Cambian campos distintos',
  ],
  'resilience.write.setup.sessions': [
    'They come from two sessions of one user',
    'Elles viennent de deux sessions d’un même utilisateur',
    'Vienen de dos sesiones de un mismo usuario',
  ],
  'resilience.write.setup.sibling': [
    'Orrery has first added a second record of that kind',
    'Orrery a d’abord ajouté un second enregistrement de ce type',
    'Orrery añadió antes un segundo registro de ese tipo',
  ],
};
