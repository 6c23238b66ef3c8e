#!/bin/bash
# Request Tracker 5.0.3: create, reply to, edit, link, merge, resolve and delete tickets through the HTML forms.
set -Eeuo pipefail
url=http://127.0.0.1:24201; n=$(date +%s)$RANDOM; t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
c() { local path=$1; shift; curl -fsSL -m 60 -b $t/jar -c $t/jar -e $url/ -o $t/page "$url/$path" "$@"; }
see() { grep -qE "$1" $t/page || { echo "FAILED: expected $1" >&2; exit 1; }; }
ticket() {
  c Ticket/Create.html -F id=new -F Queue=$queue -F Status=new -F "Subject=$1" -F Requestors=customer-$n@example.invalid -F "Content=$2" -F SubmitTicket=Create
  see 'Ticket [0-9]+ created'
  grep -m1 -oP 'Ticket \K\d+(?= created)' $t/page
}

c ''; next=$(grep -m1 -oP 'name="next" value="\K\w+' $t/page)
c NoAuth/Login.html -d user=root -d pass=password -d next=$next; see Logout
c Admin/Queues/Modify.html -d Submit=Create -d id=new -d Name=Support-$n -d SetEnabled=1 -d Enabled=1; see 'Queue created'
queue=$(grep -m1 -oP 'name="id" value="\K\d+' $t/page)
a=$(ticket "Printer jams $n" 'It jams on every second page.')
b=$(ticket "Printer still jams $n" 'Same again today.')
spam=$(ticket "Cheap toner $n" 'Buy now.')
c Ticket/Update.html -F id=$a -F UpdateType=response -F "UpdateContent=Please try tray two. $n" -F SubmitTicket=Update; see 'Correspondence added'
echo "Paper jam in tray one. $n" > $t/printer.txt
c Ticket/Update.html -F id=$a -F UpdateType=private -F 'UpdateContent=Log attached.' -F UpdateTimeWorked=15 -F Attach=@$t/printer.txt -F SubmitTicket=Update; see 'Comments added'
c Ticket/Modify.html -F id=$a -F "Subject=Tray one jams $n" -F Priority=50; see 'Subject changed'
c Ticket/ModifyPeople.html -d id=$a -d Owner=root; see 'Owner changed'
c Ticket/ModifyLinks.html -d id=$a -d $a-RefersTo=$spam -d SubmitTicket=Save; see 'refers to'
c Ticket/ModifyLinks.html -d id=$b -d $b-MergeInto=$a -d SubmitTicket=Save; see 'Merge Successful'
c Ticket/Update.html -F id=$a -F UpdateType=private -F 'UpdateContent=Replaced the roller.' -F Status=resolved -F SubmitTicket=Update; see 'Status changed.*resolved'
c Ticket/Modify.html -F id=$spam -F Status=deleted; see 'Ticket deleted'
c "Ticket/History.html?id=$a"; see 'Please try tray two'; see printer.txt
c Search/Results.html -G --data-urlencode "Query=Queue = $queue AND Status = 'resolved'"; see "Tray one jams $n"
echo ok
