package project_test

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

const shop = `service/s {engine: go}; security/key {type: apikey, key: {ref: "env:KEY"}};
	outgoing/erp {url: "http://test.example", headers: {Accept: a}}; outgoing/vault {type: folder, folder: {root: test}};
	channel/web {path: /web, service: s, security: [key]}; channel/charge {transport: topic, topic: {name: orders}, service: s};
	job/night {service: s, interval: 1h}; pubsub/client {subscribe: ["orders.*"]}`

// code returns the step that deploys a version of the package billing with one of its services.
func code(service, version string) string {
	return "service/" + service + " {package: billing, hash: " + strings.Repeat(version, 64) + "};"
}

// summary lists the items, except for the fields of new definitions, and the errors.
func summary(r merge.Result) string {
	var lines []string
	for _, item := range r.Items {
		if item.Op != odb.Create || item.Field == "" {
			lines = append(lines, item.Action+" "+item.ID+" "+item.Cause)
		}
	}
	for _, e := range r.Errors {
		lines = append(lines, strings.TrimSpace(e.Code+" "+e.Item))
	}
	return strings.Join(lines, "; ")
}

func wantSummary(t *testing.T, r merge.Result, want string) {
	t.Helper()
	if got := summary(r); got != want {
		t.Fatalf("got  %s\nwant %s\n%v", got, want, r.Errors)
	}
}

func (c *cluster) want(key, part string) {
	c.t.Helper()
	kind, name, _ := strings.Cut(key, "/")
	if d, exists := c.snap().Get(kind, name); exists != (part != "") || !strings.Contains(string(d.Spec), part) {
		c.t.Errorf("%s: got %s, want %s", key, d.Spec, part)
	}
}

func promoted(t *testing.T) (test, prod *cluster) {
	test, prod = newCluster(t), newCluster(t)
	test.do(code("bill", "a") + shop)
	if r := prod.merge(test.export()); !applicable(r) {
		t.Fatal(summary(r), r.Errors)
	}
	return test, prod
}

func TestSecondMerge(t *testing.T) {
	t.Parallel()
	type specs = map[string]string // a part of each; empty if it must not exist
	for name, c := range map[string]struct {
		test, prod, take, keep, skip string
		prune                        bool
		want, again                  string // the items, and those of a repetition without answers
		specs                        specs
	}{
		"different entries of a map": {
			test: "outgoing/erp {headers: {Accept: b}}", prod: `outgoing/erp {headers: {Accept: a, X-Api-Key: "sealed:prod"}}`,
			want: "copy outgoing/erp/headers.Accept source_changed; retain outgoing/erp/headers.X-Api-Key site", again: "retain outgoing/erp/headers.X-Api-Key site",
			specs: specs{"outgoing/erp": `{"Accept":"b","X-Api-Key":"sealed:prod"}`},
		},
		"taking a definition leaves its site fields": {
			test: `outgoing/erp {url: "http://other.example", retries: 3}`, prod: "outgoing/erp {retries: 4}", take: "outgoing/erp all",
			want: "retain outgoing/erp/url site; copy outgoing/erp/retries both_changed", again: "retain outgoing/erp/url site",
			specs: specs{"outgoing/erp": "test.example"},
		},
		"a site field on request": {test: "outgoing/vault {folder: {root: new}}", take: "outgoing/vault/folder", want: "copy outgoing/vault/folder.root site"},
		"a binding is portable": {
			test: `variable/u {value: "http://t.example"}; outgoing/erp {url: {var: u}}`, prod: `variable/u {value: "http://p.example"}`,
			want: "copy outgoing/erp/url source_changed", specs: specs{"outgoing/erp": "p.example"},
		},
		"a missing variable": {
			test: "variable/u {value: x}; outgoing/erp {headers: {Accept: {var: u}}}",
			want: "copy outgoing/erp/headers.Accept source_changed; undefined_variable outgoing/erp/headers.Accept",
		},
		"a missing secret": {test: `security/new {type: apikey, key: {ref: "sealed:x"}}`, want: "copy security/new source_changed; secret_missing security/new/key"},
		"a hotfix":         {prod: code("bill", "b"), take: "all", want: "retain package/billing target_changed", again: "retain package/billing target_changed"},
		"kept code lacks the new service": {
			test: code("bill", "c") + code("refund", "c"), prod: code("bill", "b"), keep: "package/billing",
			want: "retain package/billing both_changed; retain service/refund no_code", again: "retain package/billing target_changed; retain service/refund no_code",
		},
		"services follow their code": {
			test: "service/bill -;" + code("refund", "c") + "service/refund {timeout: 7s}",
			want: "copy package/billing source_changed", specs: specs{"service/bill": "", "service/refund": "7s"},
		},
		"a deleted package":      {test: "service/bill -", prune: true, want: "copy package/billing source_changed", specs: specs{"service/bill": ""}},
		"skip is not remembered": {test: "job/night {retries: 3}", skip: "job/night", want: "retain job/night/retries source_changed", again: "copy job/night/retries source_changed"},
		"a schedule is one value": {
			test: `job/night {interval: null, cron: "0 3 * * *"}`, prod: "job/night {interval: 2h}", want: "conflict job/night/cron both_changed",
		},
		"another type": {
			test: `outgoing/vault {type: http, folder: null, url: "http://v.example"}`, prod: "outgoing/vault {folder: {root: prod}}", take: "all",
			want: "copy outgoing/vault/type both_changed", specs: specs{"outgoing/vault": `{"url":"http://v.example"}`},
		},
		"a rename changes no referrer": {
			test: "security/key partner", prod: `security/own {type: apikey, key: {ref: "env:OWN"}}; channel/web {security: [key, own]}`,
			want: "copy security/partner/name source_changed; retain channel/web/security target_changed", again: "retain channel/web/security target_changed",
			specs: specs{"channel/web": `["partner","own"]`},
		},
		"a reference follows a local rename": {
			test: "channel/more {path: /more, service: s, security: [key]}", prod: "security/key mine",
			want: "retain security/key/name target_changed; copy channel/more source_changed", again: "retain security/key/name target_changed",
			specs: specs{"channel/more": `["mine"]`},
		},
		"a name is reused": {
			test: "job/night day; job/night {service: s, interval: 5h}", want: "copy job/day/name source_changed; copy job/night source_changed",
			specs: specs{"job/day": "1h", "job/night": "5h"},
		},
		"created again in the source": {test: "job/night -; job/night {service: s, interval: 5h}", prune: true, want: "copy job/night/cron source_changed"},
		"created again on the target": {test: "job/night day", prod: "job/night -; job/night {service: s, interval: 1h}", want: "copy job/day/name source_changed"},
		"a name in use":               {test: "job/night day", prod: "job/day {service: s, interval: 5h}", want: "copy job/day/name source_changed; name_in_use job/day"},
		"another consumer with the old name": {
			test: "channel/charge -; channel/charge {transport: topic, topic: {name: refunds}, service: s}",
			want: "copy channel/charge source_changed; retain channel/charge not_pruned; name_in_use channel/charge",
		},
		"the same consumer created again": {
			test: "channel/charge -; channel/charge {transport: topic, topic: {name: orders}, service: s}", prune: true,
		},
		"a rename without its ID": {
			test: "channel/charge -; channel/pay {transport: topic, topic: {name: orders}, service: s}", take: "all",
			want: "retain channel/charge not_pruned; conflict channel/pay duplicate",
		},
		"pruning spares the target's own": {
			test: "job/night -", prod: "job/own {service: s, interval: 5h}", prune: true,
			want: "copy job/night source_changed", specs: specs{"job/night": "", "job/own": "5h"},
		},
		"pruning what is in use": {test: "job/night -", prod: "job/own {service: s, interval: 5h, on_success: night}", prune: true, want: "copy job/night source_changed; invalid"},
		"subscriptions":          {test: "pubsub/client {subscribed: [orders.test], description: d}", prod: "pubsub/client {subscribed: [orders.new]}", want: "copy pubsub/client/description source_changed", specs: specs{"pubsub/client": `["orders.new"]`}},
		"pruning a subscriber":   {test: "pubsub/client -", prod: "pubsub/client {subscribed: [orders.new]}", prune: true, take: "all", want: "conflict pubsub/client subscription"},
		"a narrower pattern":     {test: "pubsub/client {subscribe: [orders.old]}", prod: "pubsub/client {subscribed: [orders.new]}", take: "all", want: "conflict pubsub/client/subscribe subscription"},
		"a wider pattern":        {test: `pubsub/client {subscribe: ["**"]}`, prod: "pubsub/client {subscribed: [orders.new]}", want: "copy pubsub/client/subscribe source_changed"},
		"cluster settings": {
			test: `redis/main {addresses: ["test.example:6379"]}; monitoring/main {messages: {days: 1}}`, take: "all monitoring/main",
			want: "copy monitoring/main cluster_setting; retain redis/main cluster_setting", again: "retain redis/main cluster_setting",
		},
		"what backups use": {
			test: "outgoing/vault {description: d}", prod: `backup/b {connection: vault, cron: "0 3 * * *", passphrase: {ref: "sealed:x"}}`, take: "all",
			want: "retain outgoing/vault/description protected", again: "retain outgoing/vault/description protected",
		},
		"misspelled answers": {take: "job/night", keep: "job/nihgt job/night/retrys job/night", want: "unknown_item job/nihgt; unknown_item job/night/retrys; invalid job/night"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test, prod := promoted(t)
			test.do(c.test)
			prod.do(c.prod)
			in := test.export()
			in.Prune, in.Answers = c.prune, promotionapi.MergeAnswers{Take: strings.Fields(c.take), Keep: strings.Fields(c.keep), Skip: strings.Fields(c.skip)}
			r := prod.merge(in)
			wantSummary(t, r, c.want)
			for key, part := range c.specs {
				prod.want(key, part)
			}
			if applicable(r) {
				wantSummary(t, prod.plan(test.export()), c.again)
			}
		})
	}
}

func TestFirstMerge(t *testing.T) {
	t.Parallel()
	test, prod := newCluster(t), newCluster(t)
	test.do(shop + "; channel/web {timeout: 9s}; security/key {header: X-Test}")
	prod.do(shop + "; channel/web {allow_ips: [192.0.2.1]}")
	in := test.export("channel/web")
	wantSummary(t, prod.merge(in), "retain security/key/header dependency; conflict channel/web/timeout no_origin; retain channel/web/allow_ips site")
	in.Answers.Take = []string{"all"}
	prod.merge(in)
	prod.want("channel/web", `"timeout":"9s","allow_ips":["192.0.2.1"]`)

	test.do("channel/web -")
	in = test.export("job/night")
	in.Prune = true
	wantSummary(t, prod.merge(in), "")
	in = test.export()
	in.Prune = true
	wantSummary(t, prod.merge(in), "conflict security/key/header no_origin; conflict channel/web no_origin")
}

func TestOlderAndCopiedProjects(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	whole, part, unaffected := test.export(), test.export("service/bill"), test.export("job/night")
	test.do(code("bill", "b"))
	prod.merge(test.export())
	wantSummary(t, prod.merge(unaffected), "")
	for _, in := range []merge.Input{whole, part} {
		in.Answers.Take = []string{"all"}
		wantSummary(t, prod.merge(in), "conflict source older_source; copy package/billing source_changed")
	}
	whole.Answers.Take = []string{"source"}
	prod.merge(whole)
	prod.want("service/bill", "aaaa")

	whole.Source.Definitions["channel/web"] = whole.Source.Definitions["channel/charge"]
	wantSummary(t, prod.merge(whole), "duplicate_id channel/web")
}

func TestTwoSources(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	other := test.export("job/night")
	other.Source.ID, other.Source.Partial, other.Prune = "other", false, true
	wantSummary(t, prod.merge(other), "")
	test.do("job/night -")
	in := test.export()
	in.Prune = true
	wantSummary(t, prod.merge(in), "conflict job/night shared")
}

// A plain apply duplicates a renamed definition. The next merge repairs that.
func TestMergeAfterReplacement(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	test.do("channel/charge pay")
	in := test.export()
	in.Target, in.Origins = prod.snap(), prod.journal().At(1)
	changes := odb.Changes(ok(project.Plan(odb.PlanInput{Current: in.Target, Documents: in.Documents}, in.Packages))(t))
	changes[0].ID = odb.NewID()
	prod.commit(changes, merge.Replaced(in, changes))
	in.Prune = true
	wantSummary(t, prod.merge(in), "copy channel/charge source_changed")
	prod.want("channel/charge", "")
}

func TestPlansAndOriginsHaveNoSecrets(t *testing.T) {
	t.Parallel()
	docs := ok(odb.ParseDocuments("f", []byte(`[{kind: security, name: s, spec: {type: apikey, key: PLANTED}},
{kind: outgoing, name: o, spec: {url: "http://a.example?token=PLANTED", headers: {X-Api-Key: PLANTED, Other: "secret:PLANTED"}}}]`)))(t)
	values := map[string]json.RawMessage{"outgoing/o/proxy.password": []byte(`"PLANTED"`)}
	r := ok(merge.Merge(merge.Input{Target: new(odb.Snapshot), Documents: docs, Answers: promotionapi.MergeAnswers{Values: values}}))(t)
	public := []any{r.Items, r.Risks, r.Errors}
	for _, o := range r.Origins {
		public = append(public, o)
	}
	if text := string(ok(json.Marshal(public))(t)); strings.Contains(text, "PLANTED") {
		t.Errorf("a secret is in %s", text)
	}
	if text := string(ok(json.Marshal(r.Changes))(t)); strings.Count(text, "PLANTED") != 5 {
		t.Errorf("want five secrets to encrypt in %s", text)
	}
}

func FuzzMerge(f *testing.F) {
	f.Add(`{kind: outgoing, name: o, spec: {url: {var: u}, headers: {"a/b": c, "": d}, security: "#"}}`, "outgoing/o/headers.a/b", "1")
	f.Add(`[{kind: package, name: p}, {kind: service, name: s, spec: {hash: 1}}]`, "//", "")
	f.Add(`{kind: job, name: j, spec: {service: s, payload: {var: [1]}, except: [a]}}`, "job/j/except", "{}")
	target, _ := odb.NewSnapshot(1, []odb.Definition{{ID: "1", Kind: "outgoing", Name: "o", Spec: []byte(`{"url":"http://a.example"}`)}})
	f.Fuzz(func(t *testing.T, text, id, value string) {
		docs, _ := odb.ParseDocuments("f", []byte(text))
		answers := promotionapi.MergeAnswers{Take: []string{id, "all"}, Values: map[string]json.RawMessage{id: []byte(value)}}
		r := ok(merge.Merge(merge.Input{Target: target, Documents: docs, Answers: answers}))(t)
		promote.Resolve(target, r.Changes, unencrypted)
		ok(json.Marshal([]any{r.Items, merge.Drift(target, r.Origins)}))(t)
	})
}
