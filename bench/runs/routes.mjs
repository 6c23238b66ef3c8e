// Words, because a label masks digits.
const STARTS = ['ba', 'de', 'fi', 'go', 'lu', 'ma', 'ne', 'po', 'ri', 'sa', 'te', 'vi', 'zo', 'ca', 'do'];
const ENDS = ['ban', 'den', 'fin', 'gon', 'lan', 'men', 'nin', 'pon', 'ran', 'sen'];

export const NAMES = STARTS.flatMap((start) => ENDS.map((end) => start + end));
