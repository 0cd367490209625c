package app_test

import (
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/app/internal/older"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb/protocol"
)

func TestOlderTarget(t *testing.T) {
	t.Parallel()
	for _, release := range []string{withoutProjects, withoutMerge, partlyUpgraded} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			checkOlderTarget(t, startSite(t), startSite(t).imitate(release), release)
		})
	}
}

func checkOlderTarget(t *testing.T, test, prod *site, release string) {
	testkit.NoRerun(t)
	test.install("20")
	prod.install("19")
	checkCodeAndSettings(t, test, prod, release)
	checkNewSecret(t, test, prod)
	checkRenamedConsumer(t, test, prod)
	checkConcurrentChange(test, prod, release)
	if release != withoutProjects {
		checkSubscriptions(test, prod)
	}
	prod.deploy("30")
	test.promote(prod.export("service/billing.rate"))
	test.serves("30")
	checkRenamedService(test, prod, release)
	if release != partlyUpgraded {
		checkVerification(t, test, prod)
	}
}

func checkCodeAndSettings(t *testing.T, test, prod *site, release string) {
	test.define(`{kind: outgoing, name: erp, spec: {url: "`+test.traffic+`/signalbox/ping", timeout: 7s}}`,
		`{kind: security, name: partner, spec: {type: apikey, key: key-of-`+test.id+`, description: reviewed}}`,
		`{kind: monitoring, name: main, spec: {messages: {days: 1}}}`)
	in := test.export()
	unanswered := in
	unanswered.Answers = api.MergeAnswers{}
	prod.contains(prod.plan(unanswered), `"conflicts":3`, `"code":"older_release"`, `: 19 });\n+export`)
	prod.refused(prod.call("POST", "/merge", unanswered), http.StatusConflict, api.CodeConflict)

	in.Digest = prod.plan(in).Digest
	prod.deploy("21")
	prod.refused(prod.call("POST", "/merge", in), http.StatusConflict, api.CodeConflict)
	prod.serves("21")

	plan, revisions := prod.plan(in), int64(1)
	if release == withoutProjects {
		prod.contains(plan.Risks, "two_revisions")
		revisions = 2
	}
	if got := prod.promote(in); !got.Applied || got.Revision != plan.Revision+revisions || len(got.Changes) != 3 {
		t.Errorf("after revision %d: %+v", plan.Revision, got)
	}
	prod.serves("20")
	prod.contains(prod.spec("outgoing/erp"), prod.traffic, `"7s"`)
	if got := prod.spec("monitoring/main"); got != nil {
		t.Errorf("a cluster setting was copied: %s", got)
	}
	prod.contains(prod.promote(unanswered), `"changes":[]`)
}

func checkNewSecret(t *testing.T, test, prod *site) {
	test.define(`{kind: security, name: shop, spec: {type: apikey, key: shop-key-of-test}}`,
		`{kind: channel, name: shop, spec: {method: GET, path: /shop, service: billing.rate, security: shop}}`)
	in := test.export("channel/shop")
	prod.contains(prod.plan(in).Errors, `"code":"secret_missing","item":"security/shop/key"`)
	prod.refused(prod.call("POST", "/merge", in), http.StatusUnprocessableEntity, api.CodeInvalid)
	const key = "shop-key-of-production"
	in.Answers.Values = map[string]json.RawMessage{"security/shop/key": json.RawMessage(`"` + key + `"`)}
	if got := prod.call("POST", "/merge/plan", in).body + prod.call("POST", "/merge", in).body; strings.Contains(got, key) {
		t.Errorf("a response contains the secret: %s", got)
	}
	if got := nodetest.Do(t, "GET", prod.traffic+"/shop", "", "X-API-Key", key); got.Status != http.StatusOK {
		t.Errorf("GET /shop = %+v", got)
	}
}

func checkRenamedConsumer(t *testing.T, test, prod *site) {
	prod.define(`{kind: job, name: charge, spec: {service: billing.rate, interval: 24h}}`)
	test.define(`{kind: job, name: charge-all, spec: {service: billing.rate, interval: 12h}}`)
	in := test.export("job/charge-all")
	prod.contains(prod.plan(in).Items, `"cause":"duplicate","related":"job/charge"`)
	if prod.refused(prod.call("POST", "/merge", in), http.StatusConflict, api.CodeConflict); prod.spec("job/charge-all") != nil {
		t.Error("the renamed job was added")
	}
	in.Answers.Take = []string{"job/charge-all"}
	prod.contains(prod.plan(in), `"conflicts":0`, "possible_duplicate")

	test.rename("job/charge-all", "charge")
	test.rename("job/charge", "bill")
	prod.contains(prod.plan(test.export("job/bill")).Errors, "cannot promote a rename")
}

// checkConcurrentChange changes a site field between the plan and its commit.
func checkConcurrentChange(test, prod *site, release string) {
	move := func(path string) func() error {
		return func() error {
			prod.define(`{kind: outgoing, name: erp, spec: {url: "` + prod.traffic + path + `", timeout: 7s}}`)
			return nil
		}
	}
	test.define(`{kind: outgoing, name: erp, spec: {url: "` + test.traffic + `", timeout: 8s}}`)
	request := func(rate string) api.MergeRequest {
		test.deploy(rate)
		return test.export("service/billing.rate", "outgoing/erp")
	}
	interrupt := func(rate, path string, hook func() error, want string) {
		prod.hooks[path] = hook
		got := prod.call("POST", "/merge", request(rate))
		prod.refused(got, http.StatusFailedDependency, "partly_applied")
		prod.contains(got.body, want)
		prod.contains(prod.spec("outgoing/erp"), `"7s"`)
	}
	if release == withoutProjects {
		prod.hooks["/deploy"] = func() error { return io.ErrUnexpectedEOF }
		prod.refused(prod.call("POST", "/merge", request("22")), http.StatusBadGateway, "partly_applied")
		interrupt("22", "/deploy", move("/first"), "definitions were not applied")
		interrupt("23", "/apply", move("/second"), "definitions were not applied")
		interrupt("24", "/apply", func() error { return io.ErrUnexpectedEOF }, "definitions may not have been applied")
		prod.serves("24")
	}
	prod.hooks["/apply"] = move("/moved")
	prod.promote(request("24"))
	prod.contains(prod.spec("outgoing/erp"), "/moved", `"8s"`)
	prod.serves("24")

	prod.hooks[map[bool]string{true: "/deploy", false: "/apply"}[release == withoutProjects]] = func() error {
		prod.deploy("26")
		return nil
	}
	prod.refused(prod.call("POST", "/merge", request("25")), http.StatusConflict, api.CodeConflict)
	prod.serves("26")
}

func checkSubscriptions(test, prod *site) {
	prod.define(`{kind: pubsub, name: depot, spec: {subscribe: ["orders.*"], subscribed: [orders.new], topics: [stock]}}`)
	test.define(`{kind: pubsub, name: depot, spec: {max_messages: 50}}`)
	in := test.export("pubsub/depot")
	in.Answers.Take = append(in.Answers.Take, "pubsub/depot/subscribe")
	prod.contains(prod.plan(in).Errors, "pubsub/depot/subscribe", "pubsub/depot/topics")
	in.Answers.Take, in.Answers.Keep = []string{"all"}, []string{"pubsub/depot/subscribe", "pubsub/depot/topics"}
	prod.promote(in)
	prod.contains(prod.spec("pubsub/depot"), `"subscribed":["orders.new"]`, `"max_messages":50`)
}

// checkRenamedService promotes code that is valid only together with the definitions.
func checkRenamedService(test, prod *site, release string) {
	in := prod.export("package/billing", "channel/rate", "channel/shop", "job/charge")
	rename := strings.NewReplacer("billing.rate", "billing.vat").Replace
	for i, d := range in.Documents {
		in.Documents[i].Text = rename(d.Text)
	}
	files := in.Packages[0].Files
	files["billing.ts"] = api.File{Text: rename(files["billing.ts"].Text)}
	if release == withoutProjects {
		prod.contains(prod.plan(in).Errors, "must deploy it before the definitions")
	} else {
		prod.contains(prod.promote(in).Changes, `"op":"delete","kind":"service","name":"billing.rate"`)
	}
	files["billing.ts"] = api.File{Text: "export const ="}
	for _, s := range []*site{test, prod} {
		s.refused(s.call("POST", "/merge", in), http.StatusUnprocessableEntity, api.CodeBuild)
		s.serves("30")
	}
}

func checkVerification(t *testing.T, test, prod *site) {
	verify := func(in api.VerifyRequest) api.CallVerification {
		return ok[api.CallVerification](prod.rig, prod.call("POST", "/verify", in))
	}
	test.define(`{kind: security, name: broken, spec: {type: apikey, key: {ref: "env:SIGNALBOX_UNSET"}}}`, `{kind: cache, name: rates, spec: {}}`)
	in := api.VerifyRequest{Revision: prod.promote(test.export("security/broken")).Revision}
	testkit.Eventually(t, "the new finding to fail the revision", func() bool {
		got := verify(in)
		in.Checkpoint = got.Checkpoint
		return got.Result == api.VerificationFailed && strings.Contains(got.Detail, "broken")
	})
	if got := verify(api.VerifyRequest{Revision: prod.promote(test.export("cache/rates")).Revision}); got.Result == api.VerificationPassed || strings.Contains(got.Detail, "broken") {
		t.Errorf("with an earlier finding: %+v", got)
	}
	prod.refused(prod.call("POST", "/revert", api.RevertRequest{Revision: in.Revision}), http.StatusNotFound, api.CodeNotFound)
}

// A cluster exports the same project before and after its upgrade, so the targets' origins stay valid.
func TestOlderSource(t *testing.T) {
	t.Parallel()
	s := startSite(t)
	s.install("19")
	s.define(`{kind: variable, name: path, spec: {value: /bound}}`, `{kind: channel, name: bound, spec: {path: {var: path}, service: billing.rate}}`)
	s.define(`{kind: cache, name: a, spec: {}}`, `{kind: cache, name: x, spec: {}}`)
	s.rename("cache/a", "b")
	s.rename("cache/b", "c")
	s.rename("cache/x", "y")
	s.require(s.admin.Apply(t.Context(), api.ApplyRequest{Prune: true, Documents: []api.Document{{Text: `{kind: cache, name: c, spec: {}}`}}}))
	s.rename("cache/c", "y")
	s.contains(s.export().Source, `"former_names":["c","b","a"]`, "last_deletion")
	want := []api.MergeRequest{s.export(), s.export("channel/bound")}
	s.contains(want[1].Source, "outgoing/erp")
	// The rejections of a current cluster are forwarded.
	s.refused(s.call("POST", "/merge/plan", api.MergeRequest{Prune: true}), http.StatusUnprocessableEntity, api.CodeInvalid)
	s.contains(s.call("GET", "/project?definition=job/none", nil).body, "cid")
	for _, release := range []string{withoutMerge, withoutProjects} {
		s.imitate(release)
		if got := []api.MergeRequest{s.export(), s.export("channel/bound")}; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v\nwant %+v", release, got, want)
		}
		s.contains(ok[api.Project](s.rig, s.call("GET", "/project?revision=2", nil)).Source, `"revision":2,"definitions":{"package/billing"`)
		s.refused(s.call("GET", "/project?definition=job/none", nil), http.StatusNotFound, api.CodeNotFound)
	}
}

func TestOlderProtocolsMatchConnectors(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nodetest.Options{}) // declares the connectors' settings
	for _, got := range older.Protocols() {
		want, _ := protocol.Find(got.Type)
		if got.Transport != want.Transport || got.Listens != want.Listens || slices.ContainsFunc(got.Shared, func(name string) bool { return !slices.Contains(want.Shared, name) }) {
			t.Errorf("got %+v, want %+v", got, want)
		}
		for own, declared := range map[reflect.Type]reflect.Type{got.Connection.Struct: want.Connection.Struct, got.Source.Struct: want.Source.Struct} {
			if own == nil {
				continue
			}
			for _, field := range reflect.VisibleFields(own) {
				other, _ := declared.FieldByName(field.Name)
				for _, tag := range []string{"json", "class", "default", "with", "ref"} {
					if field.Type != other.Type || field.Tag.Get(tag) != other.Tag.Get(tag) {
						t.Errorf("%s.%s differs from the connector's field in its type or its tag %s", own, field.Name, tag)
					}
				}
			}
		}
	}
}
