package project_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

func taking(in merge.Input, ids ...string) merge.Input {
	in.Answers.Take = ids
	return in
}

func TestChangesBeforeTheFirstMerge(t *testing.T) {
	t.Parallel()
	test, prod := newCluster(t), newCluster(t)
	test.do(shop + "; channel/charge bill; channel/bill pay; outgoing/erp sap; job/night -")
	prod.do(shop + `; outgoing/erp {url: "http://prod.example"}`)
	before, _ := prod.snap().Get("channel", "charge")
	wantSummary(t, prod.merge(test.export()), "conflict outgoing/sap/name no_origin; retain outgoing/sap/url site; conflict channel/pay/name no_origin")
	if r := prod.merge(taking(test.export(), "all")); !strings.Contains(fmt.Sprint(r.Warnings), "lacks job/night,") {
		t.Errorf("got the warnings %q, want the deleted job", r.Warnings)
	}
	prod.want("outgoing/sap", "prod.example")
	if after, _ := prod.snap().Get("channel", "pay"); after.ID != before.ID {
		t.Error("the renamed channel has lost its ID")
	}
	if r := prod.plan(test.export()); len(r.Warnings) > 0 {
		t.Errorf("the second merge warns again: %q", r.Warnings)
	}
}

func TestSourceRestoredFromATarget(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	other := newCluster(t)
	other.merge(test.export())
	restored := newCluster(t)
	restored.apply(odb.Changes(odb.PlanTo(restored.snap(), prod.snap()))...)
	restored.do("channel/charge pay")
	const want = "copy source older_source; copy channel/pay/name source_changed"
	wantSummary(t, prod.merge(taking(restored.export("channel/pay"), "source")), want)
	wantSummary(t, other.merge(taking(restored.export(), "source")), want)
	wantSummary(t, other.merge(restored.export()), "")
}

func TestHotfixCopiedBack(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	other := newCluster(t)
	other.merge(test.export())
	for _, versions := range []string{"bc", "de"} {
		prod.do(code("bill", versions[:1]))
		back := taking(prod.export("package/billing"), "all")
		back.Source.ID = "prod"
		test.merge(back)
		wantSummary(t, prod.merge(test.export()), "")
		wantSummary(t, other.merge(test.export()), "copy package/billing source_changed")
		test.do(code("bill", versions[1:]))
		wantSummary(t, prod.merge(test.export()), "copy package/billing source_changed")
	}
}

func TestFolderAndClusterAlternate(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	folder := func() merge.Input {
		in := test.export()
		in.FromFolder, in.Source.Revision = true, 0
		return in
	}
	old := folder()
	test.do("variable/unrelated {value: 1}")
	prod.merge(test.export())
	wantSummary(t, prod.merge(old), "")

	test.do("pubsub/client -")
	prod.merge(taking(test.export(), "pubsub/client"))
	wantSummary(t, prod.merge(old), "conflict source older_source; copy pubsub/client source_changed")

	edited := folder()
	edited.Packages[0].Hash, edited.Source.Definitions["package/billing"] = strings.Repeat("b", 64), projectapi.SourceDefinition{Edited: true}
	wantSummary(t, prod.merge(edited), "copy package/billing source_changed")
	skipping := test.export()
	skipping.Answers.Skip = []string{"all"}
	prod.merge(skipping)
	wantSummary(t, prod.merge(test.export()), "conflict package/billing both_changed")
	wantSummary(t, prod.merge(folder()), "copy package/billing source_changed")
}

func TestConflictCitesTheHotfixAfterARevert(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	prod.do(code("bill", "b") + "job/night mine; job/mine {retries: 4}") // revisions 2 to 4
	test.do(code("bill", "c") + code("added", "c") + "job/night day; job/day {retries: 5}")
	prod.merge(taking(test.export(), "all"))
	prod.revert(5, promotionapi.MergeAnswers{})
	r, cited := prod.plan(test.export()), ""
	project.History(prod.db.History).AttributeItems(t.Context(), prod.journal(), r.Items)
	for _, item := range r.Items {
		if item.Changed != nil {
			cited += fmt.Sprint(item.Changed.Revision)
		}
	}
	if cited != "234" {
		t.Errorf("%s: got the revisions %s, want 234", summary(r), cited)
	}
}

func TestPartialExportHasUserConfig(t *testing.T) {
	t.Parallel()
	test := newCluster(t)
	test.do(code("bill", "a") + `userconfig/u {package: billing, file: f, content: {ref: "sealed:x"}}`)
	if got := test.export("service/bill").Source.Definitions; !got["userconfig/u"].Dependency {
		t.Errorf("got %v, want userconfig/u as a dependency", got)
	}
}

func TestRollbackRetainsSubscribers(t *testing.T) {
	t.Parallel()
	const login = `security/erp {username: {var: user}, password: {ref: "env:P"}};`
	const client = `pubsub/erp {security: erp, subscribe: ["orders.*"], subscribed: [orders.new]};`
	displaced := map[string]int{"a reused name": 2, "a reused credential": 1}
	for name, c := range map[string]struct{ before, after, key, want string }{
		"a new client":         {"", "variable/user {value: b};" + login + client, "security/erp", `"/username":"a"`},
		"a renamed credential": {login + "security/erp old", "security/old erp;" + client, "pubsub/erp", `"security":"old"`},
		"a replaced client":    {login + "pubsub/old {security: erp}", "pubsub/old -;" + client, "pubsub/old", ""},
		"a new pattern":        {login + "pubsub/erp {subscribe: [a]}", client, "pubsub/erp", `"subscribe":["a","orders.new"]`},
		"a reused name":        {login + "pubsub/erp {}; pubsub/b {}", "pubsub/b c; pubsub/erp b; pubsub/b {publish: [x]};" + client, "pubsub/b", "{}"},
		"a reused credential":  {login + "pubsub/old {security: erp}", `pubsub/old {security: "", publish: [x]};` + client, "pubsub/old", "{}"},
		"no subscription":      {"", login + client + "pubsub/idle {}", "pubsub/idle", ""},
	} {
		t.Run(name, func(t *testing.T) {
			prod := newCluster(t)
			prod.do("variable/user {value: a};" + c.before)
			target := prod.snap()
			prod.do(c.after)
			before, _ := prod.snap().Get("pubsub", "erp")
			planned, warnings := prod.planRollback(target)
			prod.apply(odb.Changes(planned)...)
			prod.want(c.key, c.want)
			prod.want("pubsub/erp", `"subscribed":["orders.new"]`)
			if after, _ := prod.snap().Get("pubsub", "erp"); after.ID != before.ID || len(warnings) != 1+displaced[name] {
				t.Errorf("got the ID %s and %q, want %s and a warning for each client", after.ID, warnings, before.ID)
			}
		})
	}
}

func TestRollbackRetainsExactTopics(t *testing.T) {
	t.Parallel()
	prod := newCluster(t)
	prod.do("pubsub/erp {}")
	target := prod.snap()
	prod.actor.Source = "pubsub"
	prod.do("pubsub/erp {topics: [service, ended]}; pubsub/created {topics: [service]}")
	prod.actor.Source = "cli"
	prod.do(`pubsub/erp {topics: [service, granted], subscribe: ["a.*"], subscribed: ["a.*", "revoked.*"]}`)
	for range 2 {
		planned, _ := prod.planRollback(target)
		prod.apply(odb.Changes(planned)...)
		prod.want("pubsub/created", `"topics":["service"]`)
		if erp, _ := odb.Find[*odb.PubSubSpec](prod.snap(), "pubsub", "erp"); fmt.Sprint(erp.Topics, erp.Subscribe) != "[service a.*] []" {
			t.Errorf("got %+v, want the topics service and a.*, and no pattern", erp)
		}
	}
}

func TestRenameOntoAUsedName(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	test.do("job/night day")
	prod.do("job/day {service: s, interval: 2h}")
	if got := fmt.Sprint(prod.plan(test.export()).Errors); !strings.Contains(got, "cannot rename job/night to day") {
		t.Errorf("got %s, want both names", got)
	}
}

func TestTrafficRisks(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	test.do(`channel/new {path: /new, service: s, security: [key]}; channel/public {path: /public, service: s};
		channel/web {path: /web, service: s, security: []}; job/night {service: s, interval: 1h, enabled: false}`)
	in := test.export()
	in.Answers.Skip = []string{"channel/new/security"}
	var got []string
	for _, risk := range prod.merge(in).Risks {
		got = append(got, risk.Code+" "+risk.Item)
	}
	slices.Sort(got)
	if want := []string{"security_removed channel/new", "security_removed channel/web", "stops_running job/night"}; !slices.Equal(got, want) {
		t.Errorf("got the risks %q, want %q", got, want)
	}
	if risks := prod.plan(test.export()).Risks; len(risks) > 0 {
		t.Errorf("the next plan repeats %v", risks)
	}
}

func TestReplacedConsumerNeedsPruning(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	test.do("channel/charge -; service/other {engine: go}; channel/pay {transport: topic, topic: {name: orders}, service: other}")
	in := test.export()
	for _, in.Prune = range []bool{false, true} {
		if got := summary(prod.plan(in)); strings.Contains(got, "conflict channel/pay "+promotionapi.CauseDuplicate) == in.Prune {
			t.Errorf("with prune %t: got %s", in.Prune, got)
		}
	}
}

func TestSignInRetainsItsDirectory(t *testing.T) {
	t.Parallel()
	test, prod := newCluster(t), newCluster(t)
	test.do("outgoing/dir {type: ldap, host: test.example, timeout: 7s}")
	prod.do("outgoing/dir {type: ldap, host: prod.example}; identity/corp {type: ldap, connection: dir, roles: {'cn=a,dc=b': admin}}")
	in := test.export()
	in.Answers.Take = []string{"all"}
	if r := prod.plan(in); len(r.Changes) > 0 || !strings.Contains(summary(r), "retain outgoing/dir/timeout protected") {
		t.Errorf("got %s, want the connection retained", summary(r))
	}
}

func TestRestoredSourceOvertakes(t *testing.T) {
	t.Parallel()
	test, prod := promoted(t)
	restore := test.backUp()
	test.do(code("bill", "b") + "channel/n2 {path: /n2, service: s}")
	prod.merge(test.export())
	restore()
	test.do(code("bill", "c") + code("bill", "d") + code("bill", "e"))
	export := func(keys ...string) merge.Input {
		in := test.export(keys...)
		in.Prune, in.Source.Definitions[merge.RestoreKey] = true, projectapi.SourceDefinition{ID: "first"}
		return in
	}
	wantSummary(t, prod.merge(taking(export("package/billing"), "all")), "conflict source older_source; copy package/billing source_changed")
	prod.merge(taking(export("package/billing"), "source"))
	wantSummary(t, prod.merge(export()), "conflict source older_source; copy channel/n2 source_changed")
	prod.merge(taking(export(), "source"))
	test.do(code("bill", "f"))
	wantSummary(t, prod.merge(export()), "copy package/billing source_changed")
}
