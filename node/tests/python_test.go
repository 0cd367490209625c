package tests_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk/python"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestEveryOperationHasAPythonBinding(t *testing.T) {
	t.Parallel()
	host, err := service.NewHost(state.New(state.Config{}).Operations(), fileops.Operations(""), pgp.FakeOperations())
	if err != nil {
		t.Fatal(err)
	}
	names := append(host.Names(), "outgoing.ping")
	for _, c := range all.Connectors(all.Config{}) {
		for name := range c.Operations() {
			names = append(names, name)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == "sql.verify" }) // only the builder's tables use it
	files, _ := fs.Glob(python.Files(), "signalbox/*.py")
	var sdk []byte
	for _, file := range files {
		text, _ := fs.ReadFile(python.Files(), file)
		sdk = append(sdk, text...)
	}
	kvdb, _ := fs.ReadFile(python.Files(), "signalbox/zato/kvdb.py")
	onlyForZato := map[string]bool{"kv.addField": true, "kv.removeItems": true, "kv.ttl": true}
	for _, name := range names {
		source := sdk
		if onlyForZato[name] {
			source = kvdb
		}
		if !regexp.MustCompile(`(run|host|send)\(\s*"` + regexp.QuoteMeta(name) + `"`).Match(source) {
			t.Errorf("no function in node/sdk/python/signalbox runs the operation %s", name)
		}
	}
}

func pythonPackage(name, code string) api.Package {
	return api.NewPackage(name, map[string][]byte{name + ".py": []byte(code)})
}

func deployPython(ctx context.Context, admin *client.Client, name, code string) error {
	_, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pythonPackage(name, code)}}))
	return err
}

func startWithPython(t *testing.T, name, code string) *nodetest.Node {
	t.Helper()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t), "python_memory": "100MiB", "network": "bench"}})
	if err := deployPython(t.Context(), n.API, name, code); err != nil {
		t.Fatal(err)
	}
	return n
}

const shopPy = `import os
from dataclasses import dataclass
from datetime import datetime, timezone
from decimal import Decimal
from signalbox import BlobWriter, ServiceError, service

@service("py.outer")
def outer(ctx, n: int): return ctx.invoke("ts.middle", n + 1)

@service("py.inner")
def inner(ctx, n: int): return ctx.invoke("signalbox.echo", n + 1)["input"]

@service("py.job")
def job(ctx): ctx.kv.set("ran", ctx.job.name)

@service("py.get")
def get(ctx, key: str): return ctx.kv.get(key)

@dataclass
class Row:
    price: Decimal
    at: datetime
    data: bytes

@service("py.connections")
def connections(ctx):
    db, row = ctx.conn.sql("db"), Row(Decimal("12345678901234567890.10"), datetime.now(timezone.utc), b"\xff")
    db.atomic(("create table t (price text, at text, data blob)", None))
    with db.transaction() as tx:
        assert tx.exec_many("insert into t values (:price, :at, :data)", [row] * 3) == 3
    try:
        with db.transaction() as tx:
            assert tx.exec("delete from t").affected == 3
            raise KeyError
    except KeyError:
        pass
    assert list(db.batches("select * from t", size=2, into=Row)) == [[row, row], [row]]
    assert db.query("select data from t where rowid in (:ids)", {"ids": (1,)}) == [{"data": b"\xff"}]
    db.run("create table typed (n decimal(9, 2), at timestamp, day date, data blob)")
    values = {"n": Decimal("1.25"), "at": row.at, "day": row.at.date(), "data": b"\xff"}
    assert db.run("insert into typed values (:n, :at, :day, :data) returning 1", values).affected == 1
    assert db.run("select * from typed").rows == [tuple(values.values())] and db.dialect() == "sqlite"
    page, count, failed = ctx.parallel([
        lambda p: p.conn.http("web").post("/a", body=b"\xff\xfe"),
        lambda p: p.conn.sql("db").one("select count(*) n from t"),
        lambda p: p.conn.sql("db").exec("nonsense"),
    ])
    assert (page.value.text, count.value, failed.error.code) == ("POST /a 2", {"n": 3}, "sql_failed")
    files, writer = ctx.conn.file("out"), BlobWriter()
    print("ä", file=writer)
    assert files.write("a.txt", blob=writer.finish()).modified.year > 2000
    assert files.read("a.txt", as_="base64").data == "ä\n".encode() and files.stat("none") is None
    assert files.write("a.txt", data=b"\xff", replace=True).size == 1
    try:
        raise AssertionError(files.write("b.txt"))
    except ServiceError as error:
        assert "text, json, data and blob" in str(error), error
    return [f.name for f in files.list()] + [db.ping()["state"]]
`

const pythonDefinitions = `kind: outgoing
name: db
spec: {type: sql, driver: sqlite, database: shop.sqlite}
---
kind: outgoing
name: web
spec: {type: http, url: "%s", allow: [127.0.0.0/8]}
---
kind: outgoing
name: out
spec: {type: folder, folder: {root: out}}
---
kind: job
name: nightly
spec: {service: py.job, interval: 24h}
---
kind: cache
name: rates
spec: {}
---
kind: dictionary
name: countries
spec: {table: "iso,erp\nDE,004\n"}
`

func TestPythonServices(t *testing.T) {
	t.Parallel()
	n := startWithPython(t, "shop", shopPy)
	n.Deploy("middle", `import { service } from "@signalbox/sdk";
export const middle = service({ name: "ts.middle", handle: (ctx, n) => ctx.invoke("py.inner", n + 1) });`)
	n.Apply(fmt.Sprintf(pythonDefinitions, kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s %d", r.Method, r.URL.Path, r.ContentLength)
	}))))
	kittest.WantInvoke(t, n.API, "py.outer", "100", "103")
	kittest.WantInvoke(t, n.API, "py.connections", "null", `["a.txt","up"]`)

	n.Apply(variableFile("ports", "[80, 443]"))
	checks, err := os.ReadFile("../internal/runtime/engine/python/testdata/state.py")
	if err = errors.Join(err, deployPython(t.Context(), n.API, "state", string(checks))); err != nil {
		t.Fatal(err)
	}
	testkit.Succeeds(t, func() error { // the embedded Redis has started
		_, err := n.API.Invoke(t.Context(), "py.get", []byte(`"ran"`), "")
		return err
	})
	kittest.WantInvoke(t, n.API, "state", "null", "null <nil>")
	wantTimeline(t, n, "order=4711", "state done")
	wantResult(t, "{service state ")(n.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "variable", Name: "ports"}))

	testkit.Succeeds(t, func() error {
		_, err := n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{}))
		return err
	})
	testkit.Eventually(t, "the job has run", func() bool {
		answer, _ := n.API.Invoke(t.Context(), "py.get", []byte(`"ran"`), "")
		return strings.Contains(string(answer.Body), "nightly")
	})
}

func divider(by int) string {
	return fmt.Sprintf("from signalbox import service\n@service('divide')\ndef divide(ctx, n: int):\n    return n // %d\n", by)
}

const divideChannel = "kind: channel\nname: divide\nspec: {method: POST, path: /divide, service: divide}\n"

func TestPythonRedeployTraceRollbackResend(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := startWithPython(t, "calc", divider(1))
	n.Apply(divideChannel)
	post := func() nodetest.Answer {
		a, err := nodetest.TryDo(t.Context(), http.MethodPost, n.Traffic+"/divide", "12", "Content-Type", "application/json")
		if err != nil {
			t.Error(err)
		}
		return a
	}
	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	for range 2 {
		load.Go(func() {
			for throttle(ctx, requestPause) {
				if a := post(); a.Status != http.StatusOK {
					t.Errorf("a request failed during the deployment: %+v", a)
					return
				}
			}
		})
	}
	err := deployPython(t.Context(), n.API, "calc", divider(2))
	got := strings.TrimSpace(post().Body)
	stop()
	load.Wait()
	if err != nil || got != "6" {
		t.Fatalf("got %s, %v after the deployment", got, err)
	}

	if err := deployPython(t.Context(), n.API, "calc", divider(0)); err != nil {
		t.Fatal(err)
	}
	if a := post(); a.Status != http.StatusInternalServerError || strings.Contains(a.Body, "ZeroDivision") {
		t.Errorf("got %+v, want an error without the exception", a)
	}
	var failed messageapi.Messages
	testkit.Eventually(t, "the failure is in the message log", func() bool {
		failed, _ = n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Outcome: []string{"failed"}})
		return len(failed.Items) == 1
	})
	if m := failed.Items[0]; m.Place != "calc.py:4" || !strings.Contains(m.Error, "ZeroDivisionError") {
		t.Errorf("the message has the error %q at %q", m.Error, m.Place)
	}
	if _, err := n.API.Call(t.Context(), serviceapi.RollbackServiceOp, wire.WithNameAndBody("divide", serviceapi.RollbackService{})); err != nil {
		t.Fatal(err)
	}
	resent, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.Items[0].ID}}))
	if err != nil || len(resent.Items) != 1 || resent.Items[0].Outcome != "done" {
		t.Errorf("resend: got %+v, %v", resent, err)
	}
}

func TestPythonRequiresAdmin(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, ctx := startWithPython(t, "calc", divider(1)), t.Context()
	first := n.Health().Revision
	old, err := n.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{pythonPackage("calc", divider(1))}}))
	if err = errors.Join(err, deployPython(ctx, n.API, "calc", divider(2))); err != nil {
		t.Fatal(err)
	}
	_, err = n.API.Call(ctx, accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "dev", Role: odb.Developer}))
	token, tokenErr := n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "dev", TTLSeconds: 3600}))
	if err = errors.Join(err, tokenErr); err != nil {
		t.Fatal(err)
	}
	dev, pkg := nodetest.NewClient(t, n.Control, n.CA, token.Secret), pythonPackage("calc", divider(3))
	apply := func(engine, hash string) error {
		text := fmt.Sprintf("kind: service\nname: divide\nspec: {engine: %s, package: calc, hash: %q, timeout: 1m}", engine, hash)
		_, err := dev.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "s.yaml", Text: text}}}))
		return err
	}
	failure := func(_ any, err error) error { return err }
	for route, err := range map[string]error{
		"deploy":           deployPython(ctx, dev, "calc", divider(3)),
		"check":            failure(dev.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{pkg}}))),
		"test":             failure(dev.Call(ctx, serviceapi.TestPackage, wire.WithBody(serviceapi.TestRequest{Package: pkg}))),
		"service rollback": failure(dev.Call(ctx, serviceapi.RollbackServiceOp, wire.WithNameAndBody("divide", serviceapi.RollbackService{}))),
		"rollback":         failure(dev.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: first}))),
		"apply":            apply("python", old[0].Hash),
	} {
		if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusForbidden || !strings.Contains(p.Detail, "Python") {
			t.Errorf("%s: got %v, want 403", route, err)
		}
	}
	current, err := n.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{pkg}}))
	if err != nil {
		t.Fatal(err)
	}
	if err := apply("python", current[0].Current); err != nil {
		t.Errorf("a developer cannot change the timeout: %v", err)
	}
	if err := apply("typescript", old[0].Hash); err != nil {
		t.Fatal(err)
	}
	kittest.WantInvoke(t, n.API, "divide", "500", "250") // naming the wrong engine does not activate the old code
}

func TestNodeWithoutPython(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := startWithPython(t, "calc", divider(2))
	first.Apply(divideChannel)
	plain := nodetest.Join(t, "plain", first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"network": "bench"})
	kittest.AwaitMembers(t, first, plain)
	if got := fmt.Sprint(problemsExceptScheduler(t, plain)); !strings.Contains(got, "node plain has Python disabled") {
		t.Errorf("the node reports %s", got)
	}
	testkit.Eventually(t, "the node forwards requests", func() bool {
		return strings.TrimSpace(plain.Do(http.MethodPost, "/divide", "12", "Content-Type", "application/json").Body) == "6"
	})
	testkit.Eventually(t, "the node is out of rotation, with a reason", func() bool {
		nodes, _ := plain.API.List(t.Context(), statusapi.ListNodes, wire.None{})
		return slices.ContainsFunc(nodes, func(n nodeapi.Node) bool { return n.Name == "plain" && !n.Ready && strings.Contains(n.Why, "Python") })
	})
	err := deployPython(t.Context(), first.API, "calc", divider(3))
	if !regexp.MustCompile(`node plain has Python disabled; to enable it.* up --python; nothing was switched.*--force`).MatchString(fmt.Sprint(err)) {
		t.Errorf("deploy: got %v", err)
	}
}

func TestPythonFaults(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := startWithPython(t, "calc", divider(2))
	faults, err := os.ReadFile("../internal/runtime/engine/python/testdata/faults.py")
	code := strings.Replace(string(faults), `ctx.host("gate", {"held": len(held)})`, "while held: pass", 1)
	if err = errors.Join(err, deployPython(t.Context(), n.API, "faults", code)); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"loop": "timed out", "bomb": "memory limit of 100 MiB", "exit": "exit status 3", "crash": "segmentation fault"} {
		kittest.WantInvoke(t, n.API, name, "null", want)
		kittest.WantInvoke(t, n.API, "divide", "500", "250")
		if name == "loop" { // its worker is about to be replaced
			_, _ = n.API.Invoke(t.Context(), "exit", nil, "")
		}
	}
}

func TestPythonWorkersEndWithAKilledNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	if runtime.GOOS != "linux" {
		t.Skip("it reads /proc")
	}
	t.Parallel()
	settings := map[string]string{"python": testkit.Python(t)}
	box := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 1, Settings: settings}).Boxes[0]
	const code = `import os, re, subprocess, threading, signalbox
@signalbox.service("busy")
def busy(ctx):
    threading.Timer(0.2, re.match, (r"(a+)+$", "a" * 64 + "b")).start()  # holds the interpreter lock
    return [os.getpid(), subprocess.Popen(["sleep", "120"]).pid]`
	err := deployPython(t.Context(), box.API, "busy", code)
	answer, invokeErr := box.API.Invoke(t.Context(), "busy", nil, "")
	if err = errors.Join(err, invokeErr); err != nil {
		t.Fatal(err)
	}
	worker, child, _ := strings.Cut(strings.Trim(string(answer.Body), "[]\n"), ",")
	testkit.Eventually(t, "the worker is busy", func() bool {
		stat, _ := os.ReadFile("/proc/" + worker + "/stat")
		fields := strings.Fields(string(stat))
		return len(fields) > 13 && len(fields[13]) >= 3 // a second of CPU time
	})
	if _, err := os.Stat("/proc/" + child + "/stat"); err != nil {
		t.Fatal(err)
	}
	box.Kill()
	for name, pid := range map[string]string{"the worker": worker, "its subprocess": child} {
		testkit.Eventually(t, name+" has exited", func() bool {
			stat, err := os.ReadFile("/proc/" + pid + "/stat")
			return err != nil || strings.Contains(string(stat), ") Z ")
		})
	}
	box.Start()
	if left, err := os.ReadDir(box.Dir + "/python-workers"); err != nil || len(left) != 1 {
		t.Errorf("after the restart, the workers' folder has %v, %v", left, err)
	}
}

// TestPythonXMLRecipe runs the code in the guide.
func TestPythonXMLRecipe(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	guide, err := os.ReadFile("../../docs/reference/python.md")
	code := regexp.MustCompile("(?s)with lxml\n.*?```python\n(.*?)```").FindSubmatch(guide)
	if code == nil {
		t.Fatalf("the guide has no recipe: %v", err)
	}
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.PythonWith(t, "lxml")}})
	pkg := api.NewPackage("orders", map[string][]byte{
		"receipt.py": code[1],
		"order.xsd":  []byte(`<schema xmlns="http://www.w3.org/2001/XMLSchema"><element name="order" type="positiveInteger"/></schema>`),
		"receipt.xslt": []byte(`<x:stylesheet version="1.0" xmlns:x="http://www.w3.org/1999/XSL/Transform">` +
			`<x:template match="order"><receipt><x:value-of select=". * 2"/></receipt></x:template></x:stylesheet>`),
	})
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	n.Apply("kind: channel\nname: receipt\nspec: {method: POST, path: /receipt, service: orders.receipt, body: binary}")
	for body, want := range map[string]string{
		`<?xml version="1.0" encoding="UTF-8"?><order>21</order>`:                  "<receipt>42</receipt>",
		"<?xml version='1.0' encoding='ISO-8859-1'?><!-- \xe4 --><order>4</order>": "<receipt>8</receipt>",
		"<order>-1</order>": "positiveInteger", "<order>": "orders.invalid_xml",
	} {
		if a := n.Do(http.MethodPost, "/receipt", body, "Content-Type", "application/xml"); !strings.Contains(a.Body, want) {
			t.Errorf("%s: got %+v, want %s", body, a, want)
		}
	}
}
