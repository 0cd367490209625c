package bench

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// outgoingDefinitions are a PostgreSQL server (its port, user and password) with three rates,
// and a partner (its address).
const outgoingDefinitions = `kind: outgoing
name: bench.rates
spec:
  type: sql
  driver: postgres
  host: 127.0.0.1
  port: %d
  allow: [127.0.0.0/8]
  database: postgres
  username: %s
  password: %s
  init:
    - CREATE TABLE IF NOT EXISTS rate (day DATE NOT NULL, currency TEXT NOT NULL, rate NUMERIC NOT NULL, PRIMARY KEY (day, currency))
    - INSERT INTO rate VALUES ('2025-11-20', 'PLN', 4.2405), ('2025-11-20', 'USD', 1.1525), ('2025-11-19', 'USD', 1.1580) ON CONFLICT DO NOTHING
---
kind: outgoing
name: bench.partner
spec: {type: http, url: "%s", allow: [127.0.0.0/8]}
---
kind: channel
name: postgres
spec: {method: GET, path: /postgres, service: bench.postgres}
---
kind: channel
name: partner
spec: {method: GET, path: /partner, service: bench.partner}
`

// typescriptOutgoing are services that live from what others answer.
const typescriptOutgoing = `import { decimal, service, t } from "@signalbox/sdk";

export const postgres = service({
  name: "bench.postgres",
  input: t.object({ from: t.string(), to: t.string(), amount: t.string() }),
  handle(ctx, { from, to, amount }) {
    const db = ctx.conn.sql("bench.rates");
    const date = db.one<{ day: string }>("SELECT max(day) AS day FROM rate")!.day;
    const rows = db.query<{ currency: string; rate: string }>(
      "SELECT currency, rate FROM rate WHERE day = :date AND currency IN (:from, :to)", { date, from, to });
    const rate = (currency: string) => rows.find((r) => r.currency === currency)!.rate;
    return { date, result: decimal.div(decimal.mul(amount, rate(to)), rate(from), 2) };
  },
});

export const partner = service({
  name: "bench.partner",
  handle(ctx) {
    const { id, qty } = ctx.conn.http("bench.partner").get("/stock").json;
    return { id, qty };
  },
});
`

// pythonOutgoing does the same for gunicorn: connections stay open, and each is used by one
// request at a time.
const pythonOutgoing = `import json, os
from decimal import Decimal, ROUND_HALF_EVEN, getcontext
from urllib.parse import parse_qs
import psycopg2, psycopg2.extensions, requests
from gevent.socket import wait_read, wait_write

def wait(conn):
    while True:
        state = conn.poll()
        if state == psycopg2.extensions.POLL_OK:
            return
        (wait_read if state == psycopg2.extensions.POLL_READ else wait_write)(conn.fileno())

psycopg2.extensions.set_wait_callback(wait)
getcontext().prec = 60
idle = []
session = requests.Session()
session.mount("http://", requests.adapters.HTTPAdapter(pool_connections=1, pool_maxsize=64))

def convert(q):
    source, target, amount = q["from"][0], q["to"][0], q["amount"][0]
    db = idle.pop() if idle else psycopg2.connect(os.environ["RATES"])
    db.autocommit = True
    with db.cursor() as c:
        c.execute("SELECT max(day) AS day FROM rate")
        day = c.fetchone()[0]
        c.execute("SELECT currency, rate FROM rate WHERE day = %s AND currency IN (%s, %s)", (day, source, target))
        rates = dict(c.fetchall())
    idle.append(db)
    result = (Decimal(amount) * rates[target] / rates[source]).quantize(Decimal("0.01"), ROUND_HALF_EVEN)
    return {"date": day.isoformat(), "result": str(result)}

def partner():
    stock = session.get(os.environ["PARTNER"] + "/stock").json()
    return {"id": stock["id"], "qty": stock["qty"]}

def app(environ, start_response):
    body = json.dumps(partner() if environ["PATH_INFO"] == "/partner" else convert(parse_qs(environ["QUERY_STRING"]))).encode()
    start_response("200 OK", [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
`

// outgoing measures services that ask a PostgreSQL server and a partner, against gunicorn with
// gevent, psycopg2 and requests doing the same.
func (b *bench) outgoing(ctx context.Context) error {
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	at := "http://127.0.0.1:" + port
	partner, err := startPeer(ctx, at, b.self, "peer", "bare", port)
	if err != nil {
		return err
	}
	defer partner.stop()
	return testservers.Outside(ctx, func(t testing.TB) error {
		return b.askOthers(ctx, testservers.Postgres(t), at) //nolint:contextcheck // it is t's
	})
}

func (b *bench) askOthers(ctx context.Context, server *testservers.Server, partner string) error {
	node, ready, err := startNode(ctx, b.self, "peer", "node", filepath.Join(b.dir, "outgoing"))
	if err != nil {
		return err
	}
	defer node.stop()
	admin, err := apiOf(ready.Control, ready.CA, ready.Token)
	if err != nil {
		return err
	}
	pkg := api.NewPackage("bench-outgoing", map[string][]byte{"outgoing.ts": []byte(typescriptOutgoing)})
	if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		return err
	}
	text := fmt.Sprintf(outgoingDefinitions, server.Port, server.User, server.Password, partner)
	if _, err := admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "outgoing.yaml", Text: text}}})); err != nil {
		return err
	}
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(b.dir, "outgoing.py"), []byte(pythonOutgoing), 0o600); err != nil {
		return err
	}
	theirs := "http://127.0.0.1:" + port
	python, err := startPeer(ctx, theirs+"/partner", "gunicorn", "-k", "gevent", "-w", "2", "--log-level", "error", "--chdir", b.dir,
		"--env", "RATES="+server.DSN(), "--env", "PARTNER="+partner, "-b", "127.0.0.1:"+port, "outgoing:app")
	if err != nil {
		return err
	}
	defer python.stop()
	for _, one := range []struct{ name, path string }{
		{"Two queries on PostgreSQL and exact decimals", "/postgres?from=USD&to=PLN&amount=12.50"},
		{"A call to a partner", "/partner"},
	} {
		if err := sameAnswers(ctx, http.MethodGet, ready.Traffic+one.path, theirs+one.path); err != nil {
			return err
		}
		ratio, we, they, err := b.compare(ctx, ready.Traffic+one.path, theirs+one.path, "")
		if err != nil {
			return err
		}
		b.report(testkit.Measured(one.name, we, "/s").Against("gunicorn", they).Ratio(ratio).AtLeast(1))
	}
	return nil
}
