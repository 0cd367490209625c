package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// replyDefinitions are a PostgreSQL server (its port, user and password) with 10,000 articles, and two channels. It needs
// the spec of the integration's channel too.
const replyDefinitions = `kind: outgoing
name: bench.articles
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
    - CREATE TABLE IF NOT EXISTS article (sku TEXT PRIMARY KEY, name TEXT, stock INTEGER)
    - INSERT INTO article SELECT 'A' || n, 'Article ' || n, n FROM generate_series(1, 10000) n WHERE NOT EXISTS (SELECT FROM article)
---
{kind: channel, name: script, spec: {method: GET, path: '/script/{sku}', service: bench.article}}
---
{kind: channel, name: articles, spec: %s}
`

const replyModel = `
name: articles
source: {channel: {method: GET, path: '/articles/{sku}'}}
steps:
  - {name: row, lookup: {table: {connection: bench.articles, driver: postgres, table: article, match: {sku: $meta.params.sku}}, on_missing: empty}}
targets:
  - {name: missing, when: {field: $row, is: empty}, reply: {status: 404}, fields: [{to: json.error, value: {constant: not found}}]}
  - name: found
    reply: {}
    fields: [{to: json.sku, value: $row.sku}, {to: json.name, value: $row.name}, {to: json.stock, value: $row.stock, type: integer}]
`

const typescriptReply = `import { service, t } from "@signalbox/sdk";

export const article = service({
  name: "bench.article",
  input: t.object({ sku: t.string() }),
  handle(ctx, { sku }) {
    const row = ctx.conn.sql("bench.articles").one("SELECT sku, name, stock FROM article WHERE sku = :sku", { sku });
    if (!row) ctx.respond({ status: 404 });
    return row ?? { error: "not found" };
  },
});
`

// gunicornReply does the same. It imports pythonOutgoing for the connection pool.
const gunicornReply = `import json, os, psycopg2
from outgoing import idle

def app(environ, start_response):
    db = idle.pop() if idle else psycopg2.connect(os.environ["ARTICLES"])
    db.autocommit = True
    with db.cursor() as c:
        c.execute("SELECT sku, name, stock FROM article WHERE sku = %s", (environ["PATH_INFO"].rpartition("/")[2],))
        row = c.fetchone()
    idle.append(db)
    body = json.dumps(dict(zip(("sku", "name", "stock"), row)) if row else {"error": "not found"}).encode()
    start_response("200 OK" if row else "404 Not Found", [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
`

// reply measures an integration that replies with one row, against gunicorn and a TypeScript service.
func (b *bench) reply(ctx context.Context) error {
	node, ready, err := startNode(ctx, b.binary, "up", "--dir", filepath.Join(b.dir, "reply"),
		"--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "--log-level", "error", "-o", "json")
	if err != nil {
		return err
	}
	defer node.stop()
	admin, err := apiOf(ready.Control, ready.CA, ready.Token)
	if err != nil {
		return err
	}
	return testservers.Outside(ctx, func(t testing.TB) error {
		server := testservers.Postgres(t) //nolint:contextcheck // it uses the context of t
		if err := deployReplies(ctx, admin, server); err != nil {
			return err
		}
		return b.compareReplies(ctx, ready.Traffic, server.DSN())
	})
}

func deployReplies(ctx context.Context, admin *client.Client, server *testservers.Server) error {
	m, err := generate.Parse([]byte(replyModel))
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	for path, text := range generate.Generate(m).Files {
		files[path] = []byte(text)
	}
	packages := []api.Package{api.NewPackage(m.Name, files), api.NewPackage("bench-article", map[string][]byte{"article.ts": []byte(typescriptReply)})}
	if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: packages})); err != nil {
		return err
	}
	channel, err := json.Marshal(generate.ChannelSpec(m))
	if err != nil {
		return err
	}
	text := fmt.Sprintf(replyDefinitions, server.Port, server.User, server.Password, channel)
	_, err = admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "reply.yaml", Text: text}}}))
	return err
}

func (b *bench) compareReplies(ctx context.Context, traffic, dsn string) error {
	const path = "/articles/A4711"
	const bound = 0.8 // detects a regression
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	for name, text := range map[string]string{"outgoing.py": pythonOutgoing, "reply.py": gunicornReply} {
		if _, err := b.script(name, text); err != nil {
			return err
		}
	}
	ours, script, python := traffic+path, traffic+"/script/A4711", "http://127.0.0.1:"+port+path
	if err := sameAnswers(ctx, http.MethodGet, ours, script); err != nil { // the first connection creates the table
		return err
	}
	gunicorn, err := startPeer(ctx, python, "gunicorn", "-k", "gevent", "-w", "2", "--log-level", "error", "--chdir", b.dir,
		"--env", "ARTICLES="+dsn, "-b", "127.0.0.1:"+port, "reply:app")
	if err != nil {
		return err
	}
	defer gunicorn.stop()
	if err := sameAnswers(ctx, http.MethodGet, ours, python); err != nil {
		return err
	}
	for _, other := range []struct {
		name, url string
		target    float64
	}{{"gunicorn", python, 1.5}, {"TypeScript service", script, 1}} {
		ratio, we, they, err := b.compare(ctx, ours, other.url, "")
		if err != nil {
			return err
		}
		b.report(testkit.Measured("Reply from one PostgreSQL lookup", we, "/s").Against(other.name, they).Ratio(ratio).AtLeast(bound).Target(other.target))
	}
	return nil
}
