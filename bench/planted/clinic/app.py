from flask import Flask, request

from stores import calendar, session

app = Flask(__name__)


def bill(patient):
    with session() as db:
        db.execute("insert into invoices (patient) values (%s)", [patient])


@app.post("/appointments")
def book():
    patient = request.json["patient"]
    with session() as db:
        db.execute("insert into appointments (patient) values (%s)", [patient])
        bill(patient)
    return {}, 201


@app.post("/doses")
def vaccinate():
    with session() as db:
        db.execute("select remaining from vaccines where id = 1")
        (remaining,) = db.fetchone()
        if remaining == 0:
            return {}, 409
        db.execute("insert into doses (patient) values (%s)", [request.json["patient"]])
        db.execute("update vaccines set remaining = %s where id = 1", [remaining - 1])
    return {}, 201


@app.get("/slots")
def slots():
    return {"free": calendar.zrange("slots", 0, 9)}
