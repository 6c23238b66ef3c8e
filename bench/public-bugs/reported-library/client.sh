# A browser session, made of curl and a cookie jar.
. ../smoke.sh 24181
jar=$(mktemp)
browse() { curl -fsSL -m 30 -b "$jar" -c "$jar" "$api$1" "${@:2}"; }
hidden() { browse "$1" | sed -nE 's/.*type="hidden" name="([^"]+)" value="([^"]+)".*/\1=\2/p' | paste -sd '&'; }
# Loads a form and posts it with its hidden fields.
submit() { local fields; fields=$(hidden "$1") && browse "$1" -d "$fields${2:+&$2}"; }
login() { submit /login/ 'username=ada&password=trial' | expect 'Latest books'; }
add_member() { submit /members/new/ "name=Grace&card=$1" | grep -oP 'Member \K\d+'; }
add_book() { submit /books/new/ "title=Dune&barcode=B$(date +%s%3N)&subjects=Fiction,Deserts" | grep -oP 'Book \K\d+'; }
