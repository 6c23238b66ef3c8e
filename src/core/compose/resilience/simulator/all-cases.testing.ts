/** Every case to which the properties apply. */
import { CALL_CONTROLS, CALL_DEFECTS } from './cases.testing.ts';
import { MESSAGE_CONTROLS, MESSAGE_DEFECTS } from './message-cases.testing.ts';

export const DEFECTS = [...CALL_DEFECTS, ...MESSAGE_DEFECTS];
export const CONTROLS = [...CALL_CONTROLS, ...MESSAGE_CONTROLS];
