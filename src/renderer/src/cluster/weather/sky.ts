/** Maps WMO weather codes (4677), as documented by Open-Meteo, to a label and an icon. */
import {
  IconCloud,
  IconCloudFog,
  IconCloudQuestion,
  IconCloudRain,
  IconCloudSnow,
  IconCloudStorm,
  IconMoon,
  IconSun,
} from 'virtual:icons';
import type { Icon } from '../../shared/ui/drawn-icon.tsx';
import type { MessageKey } from '../messages/i18n.ts';

export type Sky = { text: Extract<MessageKey, `weather.sky.${string}`>; icon: Icon };

/**
 * The label and icon for each range of weather codes. A range runs from `from` up to the next entry, so the list must
 * stay sorted.
 */
const SKIES: readonly (readonly [from: number, text: Sky['text'], icon: Icon])[] = [
  [0, 'weather.sky.clear', IconSun],
  [1, 'weather.sky.mainly-clear', IconSun],
  [2, 'weather.sky.partly-cloudy', IconCloud],
  [3, 'weather.sky.overcast', IconCloud],
  [45, 'weather.sky.fog', IconCloudFog],
  [51, 'weather.sky.drizzle', IconCloudRain],
  [56, 'weather.sky.freezing-rain', IconCloudRain],
  [61, 'weather.sky.rain', IconCloudRain],
  [66, 'weather.sky.freezing-rain', IconCloudRain],
  [71, 'weather.sky.snow', IconCloudSnow],
  [80, 'weather.sky.showers', IconCloudRain],
  [85, 'weather.sky.snow-showers', IconCloudSnow],
  [95, 'weather.sky.thunderstorm', IconCloudStorm],
];

/** Returns the label and icon for a weather code. If `isDay` is false, a moon replaces the sun. */
export function skyOf(code: number | null, isDay: boolean | null = true): Sky {
  const match = code === null || code < 0 || code > 99 ? undefined : SKIES.findLast(([from]) => from <= code);
  if (match === undefined) return { text: 'weather.sky.unknown', icon: IconCloudQuestion };
  const [, text, icon] = match;
  return { text, icon: icon === IconSun && isDay === false ? IconMoon : icon };
}
