/** The shared message catalogue, with the texts that only Compose projects need. */
import { messages as shared, translatorOf } from '../../shared/messages/i18n.ts';
import { failover } from './failover.ts';
import { resilienceSetup } from './resilience-setup.ts';
import { resilienceWrites } from './resilience-writes.ts';
import { resilience } from './resilience.ts';

export const messages = { ...shared, ...failover, ...resilience, ...resilienceSetup, ...resilienceWrites };

export type MessageKey = keyof typeof messages;

export const t = translatorOf(messages);
