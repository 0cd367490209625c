package bench

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// benchPython is the interpreter that Debian's gunicorn uses.
const benchPython = "/usr/bin/python3"

const pythonServices = `import os
from signalbox import service

@service("py.echo")
def echo(ctx, order):
    return order

@service("py.query")
def query(ctx, order):
    row = ctx.conn.sql("bench.rates").one("SELECT rate FROM rate WHERE day = '2025-11-20' AND currency = :currency", {"currency": "PLN"})
    return {**order, "rate": row["rate"]}

@service("py.pid")
def pid(ctx):
    return os.getpid()
`

const pythonChannels = `---
kind: channel
name: py.echo
spec: {method: POST, path: /echo, service: py.echo}
---
kind: channel
name: py.query
spec: {method: POST, path: /query, service: py.query}
`

// gunicornEcho does the same. It imports pythonOutgoing for the connection pool.
const gunicornEcho = `import json, os, psycopg2
from outgoing import idle

def app(environ, start_response):
    order = json.loads(environ["wsgi.input"].read() or "{}")
    if environ["PATH_INFO"] == "/query":
        db = idle.pop() if idle else psycopg2.connect(os.environ["RATES"])
        db.autocommit = True
        with db.cursor() as c:
            c.execute("SELECT rate FROM rate WHERE day = '2025-11-20' AND currency = %s", ("PLN",))
            order["rate"] = str(c.fetchone()[0])
        idle.append(db)
    body = json.dumps(order).encode()
    start_response("200 OK", [("Content-Type", "application/json"), ("Content-Length", str(len(body)))])
    return [body]
`

// python measures Python services against gunicorn with gevent.
func (b *bench) python(ctx context.Context) error {
	node, ready, err := startNode(ctx, b.binary, "up", "--python="+benchPython, "--dir", filepath.Join(b.dir, "python"),
		"--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "--log-level", "error", "-o", "json")
	if err != nil {
		return err
	}
	defer node.stop()
	api, err := apiOf(ready.Control, ready.CA, ready.Token)
	if err == nil {
		err = deployPython(ctx, api, 0)
	}
	if err == nil {
		err = b.idleWorker(ctx, api)
	}
	if err != nil {
		return err
	}
	return testservers.Outside(ctx, func(t testing.TB) error {
		server := testservers.Postgres(t) //nolint:contextcheck // it uses the context of t
		rates, _, _ := strings.Cut(outgoingDefinitions, "---\n")
		text := fmt.Sprintf(rates, server.Port, server.User, server.Password) + pythonChannels
		if _, err := api.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "python.yaml", Text: text}}})); err != nil {
			return err
		}
		if err := b.againstGunicorn(ctx, ready.Traffic, server.DSN()); err != nil {
			return err
		}
		return b.redeployPython(ctx, api, ready.Traffic+"/echo")
	})
}

func deployPython(ctx context.Context, admin *client.Client, version int) error {
	pkg := api.NewPackage("bench-python", map[string][]byte{"bench.py": fmt.Appendf(nil, "%s# %d\n", pythonServices, version)})
	_, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}}))
	return err
}

func (b *bench) idleWorker(ctx context.Context, api *client.Client) error {
	answer, err := api.Invoke(ctx, "py.pid", nil, "")
	if err != nil {
		return err
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(answer.Body)))
	if err != nil {
		return err
	}
	mb, err := megabytes(pid, "VmRSS")
	if err != nil {
		return err
	}
	b.report(testkit.Measured("RSS of an idle Python worker", mb, "MB").Under(20))
	return nil
}

func (b *bench) againstGunicorn(ctx context.Context, ours, dsn string) error {
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	for name, text := range map[string]string{"outgoing.py": pythonOutgoing, "echo.py": gunicornEcho, "echo.lua": orderRequest()} {
		if _, err := b.script(name, text); err != nil {
			return err
		}
	}
	theirs := "http://127.0.0.1:" + port
	gunicorn, err := startPeer(ctx, theirs+"/echo", "gunicorn", "-k", "gevent", "-w", "2", "--log-level", "error", "--chdir", b.dir,
		"--env", "RATES="+dsn, "-b", "127.0.0.1:"+port, "echo:app")
	if err != nil {
		return err
	}
	defer gunicorn.stop()
	for _, one := range []struct {
		name, path string
		least      float64
	}{
		{"Python echo of 1 kB", "/echo", 1},
		{"Python echo with one query on PostgreSQL", "/query", 0},
	} {
		if err := sameAnswers(ctx, http.MethodPost, ours+one.path, theirs+one.path); err != nil {
			return err
		}
		ratio, we, they, err := b.compare(ctx, ours+one.path, theirs+one.path, filepath.Join(b.dir, "echo.lua"))
		if err != nil {
			return err
		}
		m := testkit.Measured(one.name, we, "/s").Against("gunicorn", they).Ratio(ratio)
		if one.least > 0 {
			m = m.AtLeast(one.least)
		}
		b.report(m)
	}
	return nil
}

// redeployPython deploys repeatedly while wrk runs, which fails if any request does.
func (b *bench) redeployPython(ctx context.Context, api *client.Client, url string) error {
	loaded := make(chan error, 1)
	go func() {
		_, err := wrk(ctx, 64, 10, url, filepath.Join(b.dir, "echo.lua"))
		loaded <- err
	}()
	for version := 1; ; version++ {
		if err := deployPython(ctx, api, version); err != nil {
			return err
		}
		select {
		case err := <-loaded:
			if err != nil {
				return fmt.Errorf("requests during %d deployments: %w", version, err)
			}
			b.report(testkit.Measured(fmt.Sprintf("failed requests during %d Python deployments", version), 0, "").AtMost(0))
			return nil
		case <-time.After(time.Second):
		}
	}
}
