#!/usr/bin/env bash
# Shows the bug of a case that has a smoke test, with curl, Docker and the store's own client:
# V=old ORRERY_IMAGE=node:24-slim ./confirm-writes.sh double-booking
cd "$(dirname "$0")/${1:?name a case}" || exit 2
name=$1
compose() { docker compose --progress quiet "$@"; }
trap 'compose logs --tail 4 >&2; compose down -v -t 0' EXIT
log() { echo "$name $V: $*"; }
pg() { compose exec -T db psql -h /tmp -U app postgres -qAtc "$1" | xargs; }
my() { compose exec -T db mysql -uroot app -Nse "$1" | xargs; }
json=(-s -m 20 -o /dev/null -w '%{http_code}\n' -H 'Content-Type: application/json')
status() { curl "${json[@]}" -d "$2" "$api$1"; }
# Arguments: the method, then the path and the body of each request.
together() { curl --no-progress-meter -Z --parallel-immediate "${json[@]}" -X "$1" -d "$3" "$api$2" --next "${json[@]}" -X "$1" -d "$5" "$api$4"; }
tally() { sort | uniq -c | xargs; }

compose up -d --wait || exit
. ../smoke.sh "$(compose port api 8000 | cut -d: -f2)"
./smoke
set +e
case $name in
  double-booking)
    for day in $(seq 10 29); do
      body='{"host":1,"guest":"a@example.com","start":"2020-01-'$day'T10:00:00Z"}'
      together POST /bookings "$body" /bookings "$body"
    done >/dev/null
    log "$(pg 'select count(*) - count(distinct starts_at) from bookings') of 20 slots are booked twice" ;;
  signup-orphan)
    pg "alter table users add check (email <> 'a@example.com')" >/dev/null
    log "$(status /signup '{"email":"a@example.com","password":"a","organisation":"a"}') leaves $(pg "select count(*) from organisations where name = 'a'") organisations" ;;
  failed-reads)
    # Arguments: a table, and a command whose first read of it is cancelled, as by a statement timeout.
    failing() {
      pg "begin; lock table $1; select pg_sleep(6); select pg_cancel_backend(pid) from pg_locks where not granted; select pg_sleep(1); commit" >/dev/null &
      sleep 3; "${@:2}" >/dev/null; wait $!
    }
    failing customers send PATCH /customers/1 '{"font":"large"}'; log "settings: $(pg 'select settings from customers')"
    failing customers status /subscriptions '{"email":"ada@example.invalid"}'; log "$(pg 'select count(*) from customers') customers"
    status /hooks/payments '{"id":"a"}' >/dev/null
    failing payments status /hooks/payments '{"id":"a"}'; log "$(pg "select count(*) from payments where event = 'a'") payments"
    pg "insert into videos (title) values ('a')"; failing videos pg 'insert into jobs (video) values (2)'
    sleep 1; log "the video is $(pg 'select state from videos where id = 2')"
    compose stop -t 0 catalog
    log "$(status /sync {}) leaves $(pg 'select count(*) from items') items"
    log "$(status /orders '{"item":"a"}') leaves $(pg 'select count(*) from orders where cents = 0') free orders" ;;
  undone-steps)
    # Arguments: a table, a condition that a later step violates, the path and the body.
    violating() { pg "alter table $1 add check ($2) not valid"; send PUT "$3" "$4" >/dev/null 2>&1; }
    violating post_tags "tag <> 'a'" /posts/1 '{"title":"a","tags":["news","a"]}'; log "$(pg 'select count(*) from post_tags') of 2 tags"
    violating addresses "street <> 'a'" /addresses/1 '{"street":"a","isDefault":true}'
    log "$(pg 'select count(*) from addresses where is_default') default addresses"
    violating products 'stock >= 0' /lines/1 '{"note":"a","quantity":50}'; log "a stock of $(pg 'select stock from products'), not 8"
    pg 'create function slow() returns trigger language plpgsql as $$ begin perform pg_sleep(1); return null; end $$;
      create trigger slow after update on teams execute function slow()'
    body='{"name":"a","members":["ada","bob"]}'
    together PUT /teams/1 "$body" /teams/1 "$body" >/dev/null; log "$(pg 'select count(*) from members') of 2 members" ;;
  stale-cache)
    my 'create trigger slow before insert on price_index for each row set @slept = sleep(2)' >/dev/null
    send PUT /products/1 '{"name":"Teapot","price":5}' >/dev/null &
    sleep 1; get /products/1 >/dev/null; wait
    log "after a read during a slow save of the price 5: $(get /products/1)" ;;
  task-before-commit)
    pg 'create function slow() returns trigger language plpgsql as $$ begin perform pg_sleep(1); return null; end $$;
      create constraint trigger slow after insert on learn_assessment initially deferred for each row execute function slow()' >/dev/null
    for _ in 1 2 3; do status /assessments '{"learner":"a","score":1}'; done >/dev/null; sleep 3
    log "3 slow commits make $(pg 'select count(*) - 1 from learn_notification') notifications" ;;
  dequeued-forever)
    jobs=$(for _ in $(seq 15); do send POST /exports '{"report":"a"}' | id; done)
    compose kill worker; compose start worker; sleep 30
    log "30 s after a crash: $(for job in $jobs; do get "/exports/$job" | grep -o '"status":"[a-z]*"' | cut -d'"' -f4; done | tally)" ;;
  reorder-deadlock)
    log "$(for _ in $(seq 10); do together POST /links/reorder '{"ids":[1,2,3]}' /links/reorder '{"ids":[3,2,1]}'; done | tally)" ;;
esac
