# Form posts that follow redirects, and the provider's payment events.
submit() { curl -fsSL -m 20 -d "${2:-}" "$api$1"; }
book() { submit /bookings "room=$1&arrival=$2&departure=$(date -I -d "$2 + 2 days")" | grep -oP 'Booking \K\d+'; }
token() { get "$1" | grep -oP 'name="token" value="\K\w+' | sed -n 1p; }
event() { send POST /webhooks/payments '{"id":"evt_'"$RANDOM$RANDOM"'","type":"payment_intent.'"$1"'","data":{"booking":'"$2"'}}'; }
