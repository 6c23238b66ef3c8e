# Shared by smoke and confirm. The first argument of each function names a cookie jar.
base=http://127.0.0.1:27461
jars=$(mktemp -d)
page() { curl -fsS -m 30 -b "$jars/$1" -c "$jars/$1" "$base$2"; }
csrf() { page "$1" "$2" | sed -n 's/.*name="csrf-token" content="\([^"]*\)".*/\1/p' >"$jars/$1.csrf"; }
# Prints the path that the form redirects to.
form() {
  local fields=() field target
  for field in "authenticity_token=$(<"$jars/$1.csrf")" "${@:3}"; do fields+=(--data-urlencode "$field"); done
  target=$(curl -fsS -m 30 -b "$jars/$1" -c "$jars/$1" -o /dev/null -w '%{redirect_url}' "${fields[@]}" "$base$2") || return
  echo "${target#"$base"}"
}
enter() { rm -f "$jars/$1"; csrf "$1" "$2/new" && form "$@" >/dev/null && csrf "$1" /budgets; }
at() { date -u -d "+$1 seconds" +%FT%T; }
