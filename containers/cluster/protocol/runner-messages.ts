/**
 * Messages between a worker and its runner, the child process that holds a user's function. Each is one line. They have
 * descriptors of their own, so that nothing which the function prints can become a result.
 *
 * The runner's arguments are the language, the file, the function's name, the limits of a request in ms and in
 * characters, and the length beyond which a result may be cut, since it fails anyway. A request is the JSON of some inputs. The runner replies to each input that it runs, in order, and then
 * with `end`. It stops early once it has reached a limit. It also sends `end` when the function has loaded.
 */
export const REQUESTS_FD = 3;
export const REPLIES_FD = 4;

/** Separates the inputs of a request. JSON cannot contain it unescaped. */
export const INPUT_SEPARATOR = '\u001f';

/** The first character of a reply. JSON follows all but `end`: any value for `result`, and otherwise a string. */
export const REPLY = { result: 'R', error: 'E', printed: 'P', end: '.' } as const;
