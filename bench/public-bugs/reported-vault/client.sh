# Shared by smoke and confirm.
base=http://127.0.0.1:27463
token=
# call METHOD PATH [BODY]
call() { curl -fsS -m 30 -X "$1" ${token:+-H "Authorization: Bearer $token"} ${3:+-H 'Content-Type: application/json' -d "$3"} "$base$2"; }
account() {
  call POST /auth/register '{"email":"'$1'","password":"correct-horse"}' >/dev/null &&
    curl -fsS -m 30 -d "username=$1&password=correct-horse" $base/auth/token
}
# upload TITLE BYTES
upload() { printf "%-$2s" "$1" | curl -fsS -m 30 -H "Authorization: Bearer $token" -F "title=$1" -F 'file=@-;filename=scan.txt' $base/documents; }
