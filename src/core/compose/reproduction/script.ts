/**
 * A shell script that shows a finding without Orrery. It holds no expected values: like the judge, it compares the outcome under
 * the fault with those that the application gives without one. Pure.
 */
import type { Requests } from './requests.ts';
import {
  DISARM,
  injection,
  IS_ANY_WAITING,
  measurement,
  NOW,
  READ_STATE,
  REMOVAL,
  SETTINGS,
  STATE,
} from './postgres.ts';
import { comment, doubleQuote, quote } from './shell.ts';
import type { Subject } from './subjects.ts';

export const SCRIPT_EXIT = { passed: 0, failed: 1, unclear: 2 } as const;

export type Setting = {
  /** Sentences about the finding. */
  summary: string[];
  /** By variable, where the project itself is reached. */
  urls: ReadonlyMap<string, string>;
  /** The project's name, unless Compose derives it from the folder. */
  project: string | null;
  /** The command that runs `psql` for the store. */
  psql: string;
  /** How long the jobs of a write take. */
  settleMs: number;
};

const indent = (lines: readonly string[]): string => lines.map((line) => `  ${line}`).join('\n');

/** One session serves the whole run, so a slow `docker` delays only its start. */
const SESSION = String.raw`# However this script ends, psql then reaches the end of its input, and removes the trigger.
connect() {
  mkfifo "$work/in" "$work/out"
  psql_in_project -XqAt -F "$tab" -c ${doubleQuote(SETTINGS)} -f - -c "$removal" <"$work/in" >"$work/out" &
  exec 3>"$work/in" 4<"$work/out"
}
sql() {
  printf '%s;\n\\echo end :ERROR\n' "$1" >&3 2>/dev/null
  while IFS= read -r line <&4; do
    case $line in 'end '*) [ "$line" = 'end false' ]; return ;; *) printf '%s\n' "$line" ;; esac
  done
  return 1
}
clean_up() {
  trap '' HUP INT TERM
  exec 3>&- 4<&-
  wait
  [ -z "$has_trigger" ] || psql_in_project -Xq -c ${doubleQuote(SETTINGS)} -c "$removal" </dev/null ||
    echo "The trigger is off. If it is still there, this removes it: $removal" >&2
  rm -r "$work"
}`;

const FUNCTIONS = String.raw`now() { sql ${doubleQuote(NOW)}; }
state() { sql ${doubleQuote(READ_STATE)}; }
disarm() { sql ${doubleQuote(DISARM)} >/dev/null; }
# Waits for a condition, for at most this many times the patience.
await() {
  polls=$(awk "BEGIN { print int($1 * $patience * 20) + 20 }")
  until eval "$2" || [ $((polls -= 1)) -le 0 ]; do sleep 0.05; done
}
# Succeeds if the status is of this class, and the body has no errors of GraphQL.
send() {
  class=$1 response=$(mktemp "$work/response.XXXXXX"); shift
  status=$(curl -gsS --noproxy '*' -m 60 -b "$work/cookies" -c "$work/cookies" -o "$response" \
    -w '%{response_code}%{stderr}%{header_json}' "$@" 2>"$response.headers")
  [ "$(echo "$status" | cut -c1)xx" = "$class" ] && [ -z "$(jq '.errors[0] | values' "$response" 2>/dev/null)" ]
}
field() { jq -er --arg run "$run" --rawfile body "$response" "{headers: ., body: \$body} | $1" "$response.headers"; }
try() { "$1" && echo "$1" >>"$work/succeeded"; }
timed() { began=$(now); try "$1"; echo "$began $(now)" >>"$work/times"; }
snapshot() { sleep "$SETTLE"; measure >"$work/$1" || abort 'the database could not be read'; }
begin() {
  run=r$(od -An -N3 -tx1 /dev/urandom | tr -d ' ')
  : >"$work/cookies"; : >"$work/succeeded"
  prepare; snapshot before
}
# Appends to this file which requests have succeeded since begin, and what has changed.
outcome() {
  snapshot after
  changes=$(awk -F "$tab" -v run="$run" '{ gsub(run, "", $1); by[$1] += FILENAME == ARGV[1] ? -$2 : $2 }
    END { for (name in by) if (n = sprintf("%.4f", by[name]) + 0) printf "%s %+.15g\n", name, n }' "$work/before" "$work/after" | sort | paste -sd ',' -)
  printf 'succeeded: %s; changed: %s\n' "$(sort "$work/succeeded" | paste -sd ',' -)" "$changes" >>"$work/$1"
}`;

function headerOf(
  { trigger, action }: Subject,
  { secrets }: Requests,
  { summary, urls, project, psql, settleMs }: Setting,
): string {
  const statement = `${trigger.isAtCommit ? 'the COMMIT after ' : ''}${trigger.command}`;
  const fault = action.type === 'hold' ? `holds ${statement}` : `fails ${statement}`;
  return `#!/bin/sh
${summary.map(comment).join('\n')}
#
${comment(`THIS CHANGES DATA. It sends the requests below several times, and adds a trigger that ${fault}.`)}
# Run it in the project's folder while nothing else writes. It needs curl 7.83 and jq 1.6, or later.
# Exit code: ${SCRIPT_EXIT.failed} while the bug exists, ${SCRIPT_EXIT.passed} once it is fixed, ${SCRIPT_EXIT.unclear} if the script could not tell.
# --yes skips the question. With FAULT=off there is no trigger, and the script must pass.
abort() { echo "Could not tell: $1" >&2; exit ${SCRIPT_EXIT.unclear}; }
for tool in docker curl jq; do command -v $tool >/dev/null || abort "$tool is not installed"; done
export LC_ALL=C
${[
  ...(project === null ? [] : [`[ -n "$COMPOSE_PROJECT_NAME" ] || export COMPOSE_PROJECT_NAME=${quote(project)}`]),
  ...secrets.map(({ name, what }) => `[ -n "$${name}" ] || abort ${quote(`set ${name} to ${what}`)}`),
  ...[...urls].map(([name, url]) => `[ -n "$${name}" ] || ${name}=${quote(url)}`),
].join('\n')}
# How many seconds the jobs of a request take.
[ -n "$SETTLE" ] || SETTLE=${settleMs / 1_000}
# Set PGPASSWORD if the database asks for one.
psql_in_project() { ${psql} "$@"; }`;
}

/** The runs without a fault, and then the one with it. */
function trialOf({ action }: Subject, { writes }: Requests): string {
  const names = writes.map((command) => `request_${writes.indexOf(command) + 1}`);
  const [first = '', second = first] = names;
  const isRace = action.type === 'hold';
  const inTurn = (order: readonly string[]): string =>
    `begin; ${order.map((name) => `timed ${name}; outcome allowed`).join('; ')}`;
  const orders = isRace && first !== second ? [names, names.toReversed()] : [isRace ? names : [first]];
  const allowed = isRace
    ? ''
    : `\n# A request may also fail after it has changed everything.\nfailed=$(sed 's/${first}//' "$work/allowed"); printf '%s\\n' "$failed" >>"$work/allowed"`;
  const awaitTrigger = `await 4 '[ "$(state)" != ${STATE.armed} ]'`;
  // The second request may wait for the first, in the database or in the application.
  const faulted = isRace
    ? `try ${first} 3>&- & first=$!
  ${awaitTrigger}
  try ${second} 3>&- & second=$!
  await 5 '! kill -0 $second 2>/dev/null || [ "$(sql ${doubleQuote(IS_ANY_WAITING)})" = t ]'
  sleep "$SETTLE"; disarm; wait $first $second`
    : `try ${first}; ${awaitTrigger}; disarm`;
  return `echo 'succeeded: ; changed: ' >"$work/allowed"
${orders.map(inTurn).join('\n')}
grep -q '^succeeded: .*${first}' "$work/allowed" || abort 'the request fails without a fault'${allowed}
# Within this many seconds, a request and its jobs get to any of their statements.
patience=$(awk -v settle="$SETTLE" '$2 - $1 > most { most = $2 - $1 } END { print 2 * most + settle }' "$work/times")

begin
if [ "$FAULT" = off ]; then
  ${(orders[0] ?? []).map((name) => `try ${name}`).join('; ')}
  outcome seen
else
  expiry=$(sql "${NOW} + 30 + 25 * $patience")
  has_trigger=yes; inject || abort 'the trigger could not be added'
  ${faulted}
  outcome seen
  case $(state) in
    ${STATE.done}) ;;
    ${STATE.armed}) abort 'the statement was not executed' ;;
    ${STATE.disturbed}) abort 'another client uses the same table, so the fault was left out' ;;
    *) abort 'the fault did not stay in force' ;;
  esac
  sql "$removal" && has_trigger=
fi`;
}

const withSql = (name: string, text: string): string => `${name}() {\n  sql ${doubleQuote(text)}\n}`;

export function scriptOf(subject: Subject, requests: Requests, setting: Setting): string {
  const { trigger, action, measures } = subject;
  const writes = requests.writes.flatMap((command, index) =>
    requests.writes.indexOf(command) === index ? `request_${index + 1}() {\n  ${command}\n}` : [],
  );
  return `${headerOf(subject, requests, setting)}

prepare() {
${indent(requests.setup.length > 0 ? requests.setup : [':'])}
}
${writes.join('\n')}
${withSql('inject', injection(trigger, action))}
${measures.length > 0 ? withSql('measure', measurement(measures)) : 'measure() { :; }'}

${SESSION}
${FUNCTIONS}

if [ "$1" != --yes ]; then
  printf 'This changes the data of the project. Continue? [y/N] '
  read -r reply; [ "$reply" = y ] || abort 'not confirmed'
fi
tab=$(printf '\\t') work=$(mktemp -d) has_trigger= schema=orrery_script_$(od -An -N6 -tx1 /dev/urandom | tr -d ' ')
removal=${doubleQuote(REMOVAL)}
trap clean_up EXIT
trap 'exit ${SCRIPT_EXIT.unclear}' HUP INT TERM
trap : PIPE
connect
${trialOf(subject, requests)}

echo 'Without a fault:'; sort -u "$work/allowed" | sed 's/^/  /'
echo 'Seen:'; sed 's/^/  /' "$work/seen"
grep -qxFf "$work/seen" "$work/allowed" && echo 'Passed.' && exit ${SCRIPT_EXIT.passed}
echo 'Failed: no run without a fault gives that.'; exit ${SCRIPT_EXIT.failed}
`;
}
