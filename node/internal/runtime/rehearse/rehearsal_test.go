package rehearse_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// serviceCases have the handlers of a service in both versions. Without a proposed one, it is unchanged.
var serviceCases = map[string]struct {
	current, proposed, want string
	sent                    []string
}{
	"refactored": {current: `return {a: 1, b: o.id}`, proposed: `const {id} = o; return {b: id, a: 2 - 1}`, want: "equal"},
	"fields":     {current: `return {a: 1, l: [{p: 1}, {p: 2}]}`, proposed: `return {b: null, l: [{p: 1}, {p: 3}]}`, want: "different; removed a 1 >; changed l[].p 2 > 3; added b > null"},
	"elements":   {current: `return [1, 2, 3, 4]`, proposed: `return [2, 4]`, want: "different; removed [] 1 >"},
	"digits":     {current: `return {n: 9007199254740993n}`, proposed: `return {n: 9007199254740992n}`, want: "different; changed n *"},
	"status":     {current: `return 1`, proposed: `ctx.respond({status: 201}); return 1`, want: "different; changed response.status 200 > 201"},
	"variable":   {current: `return {v: ctx.variable("rate")}`, want: "different; changed v 2 > 3"},
	"chance":     {current: `return [Date.now(), new Date(), Math.random(), uuid(), date.now(), ctx.cid, ctx.remaining()]`, want: "equal"},
	"shifted":    {current: `return {id: uuid()}`, proposed: `ctx.log.info(uuid()); return {id: uuid()}`, want: "not rehearsed; random id"},
	"constant":   {current: `return {id: uuid()}`, proposed: `return {id: "x"}`, want: "different; changed id *"},
	"prefixed":   {current: `return {id: "x" + uuid()}`, proposed: `return {id: "y" + uuid()}`, want: "different; changed id *"},

	"throws":   {current: `return 1`, proposed: `throw new Error("no price")`, want: `rejected; rejected > "*`},
	"responds": {current: `return 1`, proposed: `ctx.respond({status: 409}); return 1`, want: `rejected; rejected > "status 409: 1"`},
	"repaired": {current: `throw new Error("x")`, proposed: `return 1`, want: `different; accepted "*`},
	"broken":   {current: `throw new Error("x")`, want: "not rehearsed; fails_already broken"},
	"memory":   {current: `return 1`, proposed: `const l = []; for (;;) l.push("x".repeat(1e6) + l.length)`, want: `rejected; rejected > "the service exceeded the memory limit*`},

	"write":     {current: `api.post("/o", {json: {p: 1}}); return 1`, proposed: `api.post("/o", {json: {p: 1}}); return 2`, want: "equal up to the write"},
	"body":      {current: `api.post("/o", {json: {p: 1}})`, proposed: `api.post("/p", {json: {p: 2}})`, want: `different up to the write; changed http.request api json.p 1 > 2; changed http.request api path "/o" > "/p"`},
	"elsewhere": {current: `ctx.publish("a", 1)`, proposed: `ctx.publish("b", 1)`, want: `different up to the write; removed topic.publish a {"topic":"a","body":1} >; added topic.publish b *`},
	"dropped":   {current: `ctx.kv.set("k", 1)`, proposed: `return`, want: "different up to the write; removed kv.set *"},
	"xml":       {current: `api.post("/o", {text: "<o><p>1</p></o>"})`, proposed: `api.post("/o", {text: "<o><p>2</p></o>"})`, want: `different up to the write; changed http.request api text.o.p "1" > "2"`},
	"spacing":   {current: `api.post("/o", {text: "[1]"})`, proposed: `api.post("/o", {text: "[1] "})`, want: `different up to the write; changed http.request api text "[1]" > "[1] "`},
	"form":      {current: `api.post("/o", {text: "a=1&b=2"})`, proposed: `api.post("/o", {text: "a=1&b=3"})`, want: `different up to the write; changed http.request api text.b "2" > "3"`},
	"sql": {
		current:  `ctx.conn.sql("db").transaction((tx: any) => tx.one("WITH d AS (DELETE FROM t WHERE a = :a RETURNING a) SELECT * FROM d", {a: 1}))`,
		proposed: `ctx.conn.sql("db").one("WITH d AS (DELETE FROM t WHERE a = :a RETURNING a) SELECT * FROM d", {a: 2})`,
		want:     "different up to the write; changed sql.one db params.a 1 > 2",
	},
	"override": {current: `api.get("/o", {headers: {"X-HTTP-Method-Override": "DELETE"}})`, want: "equal up to the write"},
	"caught":   {current: `for (;;) { try { api.post("/o", {json: 1}) } catch {} try { api.get("/after") } catch {} }`, want: "equal up to the write"},
	"nested":   {current: `try { ctx.invoke("body", o) } catch {} ctx.publish("a", 1)`, want: `different up to the write; changed http.request api json.p 1 > 2; changed http.request api path "/o" > "/p"`},
	"once":     {current: `ctx.once("a", () => api.post("/o", {json: 1}))`, proposed: `ctx.once("b", () => api.post("/o", {json: 1}))`, want: `different up to the write; changed once.begin key "a" > "b"`},
	"cached":   {current: `return ctx.cache("c").fetch("k", () => 1)`, proposed: `return ctx.cache("c").fetch("k", () => 2)`, want: "different; changed 1 > 2"},

	"read":     {current: `return [api.get("/a").json, api.get("/a").json]`, want: "equal", sent: []string{"http.request GET /a"}},
	"reread":   {current: `return {n: api.get("/b").json.n, p: 1}`, proposed: `return {n: api.get("/b").json.n, p: 2}`, want: "different; changed p 1 > 2", sent: []string{"http.request GET /b"}},
	"download": {current: `api.post("/o", {blob: api.get("/c", {as: "blob"}).blob})`, want: "equal up to the write", sent: []string{"http.request GET /c"}},
	"missing":  {current: `return api.get("/status/404").status`, want: "equal", sent: []string{"http.request GET /status/404"}},
	"failed":   {current: `try { api.get("/status/500") } catch {} return 1`, want: "not rehearsed; read_failed api", sent: []string{"http.request GET /status/500"}},
	"altered":  {current: `return 1`, proposed: `return ctx.conn.http("other").get("/a").status`, want: "not rehearsed; connection other"},
	"secret":   {current: `return 1`, proposed: `try { ctx.secret("key") } catch {} return 1`, want: "not rehearsed; secret secret.get"},
	"python":   {current: `return 1`, proposed: `try { ctx.invoke("legacy", 1) } catch {} return 1`, want: "not rehearsed; language legacy"},
	"workflow": {current: `return 1`, proposed: `try { ctx.workflow("w", "1") } catch {} return 1`, want: "not rehearsed; workflow workflow"},
}

func TestRehearseServices(t *testing.T) {
	t.Parallel()
	current, proposed := map[string]string{}, map[string]string{}
	for name, c := range serviceCases {
		current[name], proposed[name] = c.current, cmp.Or(c.proposed, c.current)
	}
	r := newRig(t, script(current))
	change := r.change(script(proposed), "value: 2", "value: 3", "other.example", "new.example")
	change.After = r.withDefinitions(change.After, "{kind: service, name: legacy, spec: {engine: python, package: legacy, hash: "+strings.Repeat("a", 64)+"}}")
	h := r.rehearse(change)
	for name, c := range serviceCases {
		t.Run(name, func(t *testing.T) {
			wantResult(t, h.Compare(t.Context(), received, message(t.Context(), name, `{"id": 7}`)), c.want)
			r.wantSent(c.sent...)
		})
	}
	if got := h.Reads(); !slices.Equal(got, []string{"api"}) {
		t.Errorf("got the reads %q; want api", got)
	}
}

func TestRehearsalLimitsReads(t *testing.T) {
	t.Parallel()
	code := script(map[string]string{"get": `return api.get(o).status`})
	r := newRig(t, code)
	change := r.change(code)
	h := r.rehearse(change)
	for _, c := range [][2]string{{"/a", "equal"}, {"/status/429", "not rehearsed; read_failed api"}, {"/b", "not rehearsed; read_failed api"}, {"/a", "equal"}} {
		wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "get", `"`+c[0]+`"`)), c[1])
	}
	r.wantSent("http.request GET /a", "http.request GET /status/429")

	change.WithoutReads = true
	wantResult(t, r.rehearse(change).Compare(t.Context(), received, message(t.Context(), "get", `"/a"`)), "not rehearsed; reads_off api")
	r.wantSent()
}

func TestRehearsalNoticesPossibleDuplicates(t *testing.T) {
	t.Parallel()
	code := script(map[string]string{
		"skips":  `if (api.get("/seen").status === 200) return "duplicate"; api.post("/o", {json: o})`,
		"writes": `api.get("/seen"); api.post("/o", {json: o})`,
		"pure":   `return o`,
	})
	r := newRig(t, code)
	h := r.rehearse(r.change(code))
	for name, want := range map[string]bool{"skips": true, "writes": false, "pure": false} {
		if got := h.Compare(t.Context(), received, message(t.Context(), name, "1")); got.Outcome != rehearse.Equal || got.OnlyRead != want {
			t.Errorf("%s: got %+v; want it equal, with OnlyRead=%t", name, got, want)
		}
	}
}

func TestRehearsalRejectsAWriteToADeletedConnection(t *testing.T) {
	t.Parallel()
	code := script(map[string]string{"post": `ctx.conn.http("gone").post("/o", {json: o})`})
	r := newRig(t, code)
	change := r.change(code)
	change.Before = r.withDefinitions(change.Before, "{kind: outgoing, name: gone, spec: {url: 'http://gone.example'}}")
	wantResult(t, r.rehearse(change).Compare(t.Context(), received, message(t.Context(), "post", "1")), "rejected; rejected > *")
}

func TestRehearsalIsolatesSamples(t *testing.T) {
	t.Parallel()
	r := newRig(t, script(map[string]string{"count": `return ++calls`}))
	proposed := script(map[string]string{"count": `while (o === "loop") {} return ++calls`})
	change := r.change(proposed)
	h := r.rehearse(change)
	wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "count", "1")), "equal")

	ctx, cancel := context.WithCancel(t.Context())
	wantResult(t, h.Compare(ctx, received, func(proposed bool, services *service.Registry, run func(context.Context, *service.Call, error)) error {
		if proposed {
			go cancel()
		}
		return message(t.Context(), "count", `"loop"`)(proposed, services, run)
	}), "not rehearsed; canceled")
	wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "count", "1")), "equal") // although the counters now differ

	if got := must(r.live.Invoke(t.Context(), &service.Call{Service: "count"}))(t); string(got) != "1" {
		t.Errorf("production has counted %s calls; want 1", got)
	}
}

func TestRehearseRejectsBadChanges(t *testing.T) {
	t.Parallel()
	code := script(map[string]string{"one": `return 1`})
	r := newRig(t, code)
	if _, err := r.runner.Rehearse(t.Context(), r.change(code), content.For(odb.Viewer, odb.Admin)); odb.KindOf(err) != odb.Denied {
		t.Errorf("got %v; want a denial", err)
	}
	_, err := r.runner.Rehearse(t.Context(), r.change(script(map[string]string{"one": `return (`})), content.For(odb.Admin, odb.Admin))
	if _, ok := errors.AsType[*engine.BuildError](err); !ok {
		t.Errorf("got %v; want a build error", err)
	}
	python := deploy.Source{Name: "shop", Files: map[string][]byte{"main.py": []byte("raise SystemExit")}}
	h := r.rehearse(r.change(python))
	wantResult(t, h.Compare(t.Context(), received, message(t.Context(), "one", "1")), "not rehearsed; language one")
	lost := errors.New("the file is gone")
	result := h.Compare(t.Context(), received, func(bool, *service.Registry, func(context.Context, *service.Call, error)) error { return lost })
	if result.Outcome != rehearse.NotRehearsed || !errors.Is(result.Err, lost) {
		t.Errorf("got %+v; want the error of the replay", result)
	}
}
