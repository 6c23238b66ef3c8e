/** Claim: two simultaneous writes leave what they leave in turn. `twice-cell.ts` decides it under `twice`. */
import { raceTexts } from '../races/texts.ts';
import { notApplicable, type Claim } from './claim.ts';

export const race: Claim = {
  kind: 'race',
  faults: ['twice'],
  evaluate: () => notApplicable('the counts decide'),
  texts: raceTexts,
};
