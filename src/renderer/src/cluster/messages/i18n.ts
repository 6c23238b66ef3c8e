/** The shared message catalogue, with the texts that only the built-in cluster needs. */
import { messages as shared, translatorOf } from '../../shared/messages/i18n.ts';
import { courses } from './courses.ts';
import { elastic } from './elastic.ts';
import { functions } from './functions.ts';
import { heartbeats } from './heartbeats.ts';
import { recordFiles } from './record-files.ts';
import { records } from './records.ts';
import { repairs } from './repairs.ts';
import { tasks } from './tasks.ts';
import { tour } from './tour.ts';
import { weather } from './weather.ts';
import { whatHappened } from './what-happened.ts';

export const messages = {
  ...shared,
  ...courses,
  ...elastic,
  ...functions,
  ...heartbeats,
  ...recordFiles,
  ...records,
  ...repairs,
  ...tasks,
  ...tour,
  ...weather,
  ...whatHappened,
};

export type MessageKey = keyof typeof messages;

export const t = translatorOf(messages);
