# A browser session, made of curl and a cookie jar.
. ../smoke.sh 24191
jar=$(mktemp)
browse() { curl -fsSL -m 30 -b "$jar" -c "$jar" "$api$1" "${@:2}"; }
hidden() { browse "$1" | sed -nE 's/.*type="hidden" name="([^"]+)" value="([^"]+)".*/\1=\2/p' | paste -sd '&'; }
# Loads a form and posts it with its hidden fields.
submit() { local fields; fields=$(hidden "$1") && browse "$1" -d "$fields${2:+&$2}"; }
login() { submit /login.php "username=$1&password=trial" | expect 'Welcome back'; }
create() { submit "/$1.php" "${2:-}" | grep -oP '#\K\d+(?= created)'; }
add_to_cart() { submit /cart.php "product_id=$1&quantity=$2" | expect 'Cart updated'; }
# The payment provider's notification.
notify() { curl -fsS -m 30 "$api/ipn.php" -d "secret=trial&topup_id=$1" | expect OK; }
