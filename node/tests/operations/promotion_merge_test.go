package operations_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func wantWarning(t *testing.T, warnings []string, text string) {
	t.Helper()
	if !strings.Contains(strings.Join(warnings, "\n"), text) {
		t.Errorf("got the warnings %q, want %q", warnings, text)
	}
}

func request(yaml string) promotionapi.MergeRequest {
	return promotionapi.MergeRequest{Source: projectapi.ProjectSource{ID: "git"}, Documents: []projectapi.Document{{Name: "project.yaml", Text: yaml}}}
}

func plain(in promotionapi.MergeRequest) projectapi.ApplyRequest {
	return projectapi.ApplyRequest{Source: &in.Source, Documents: in.Documents, Packages: []api.Package{}}
}

func TestSubscriptionsSurvive(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	version := func(note string) promotionapi.MergeRequest {
		return request(`
- {kind: security, name: erp, spec: {username: erp, password: password-of-erp}}
- {kind: service, name: zato.pubsub.subscribe, spec: {engine: go}}
- {kind: channel, name: subscribe, spec: {method: POST, path: "/subscribe/{topic_name}", service: zato.pubsub.subscribe, pass_authorization: true}}
- {kind: pubsub, name: erp, spec: {security: erp, subscribe: ["orders.*"], description: ` + note + "}}")
	}
	first := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(version("first"))))(t)
	if got := n.Do(http.MethodPost, "/subscribe/orders.new", "", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte("erp:password-of-erp"))); got.Status != http.StatusOK {
		t.Fatal(got)
	}
	var published int64
	stillStored := func(changes []revisionapi.Change) {
		t.Helper()
		kittest.Must(n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders.new", topicapi.Publish{Body: []byte("1")})))(t)
		published++
		if all := kittest.Must(n.API.List(ctx, topicapi.ListSubscriptions, wire.None{}))(t); len(changes) != 1 || len(all) != 1 || all[0].State != topicapi.SubscriptionActive || all[0].Depth != published {
			t.Fatalf("after %+v: got %+v, want one subscription with %d messages", changes, all, published)
		}
	}
	stillStored(kittest.Must(n.API.Call(ctx, projectapi.Apply, wire.WithBody(plain(version("plain")))))(t).Changes)
	merged := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(version("merged"))))(t)
	stillStored(merged.Changes)
	stillStored(kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: merged.Revision})))(t).Changes)
	stillStored(kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: first.Revision})))(t).Changes)
	if exported := fmt.Sprint(kittest.Must(n.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{}))(t)); strings.Contains(exported, "subscribed") {
		t.Errorf("the export has subscriptions: %s", exported)
	}

	const ends = "pubsub erp: this change ends its subscription to orders.new, which has 0 waiting messages"
	_, err := n.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: first.Revision}))
	kittest.WantProblem(t, err, http.StatusConflict, "conflicts")
	wantWarning(t, kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: first.Revision - 1})))(t).Warnings, "pubsub erp and its credential are retained")
	_, err = n.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: version("file").Documents}))
	kittest.WantProblem(t, err, http.StatusConflict, "pubsub erp: this change would orphan 4 waiting messages")
	kittest.Must(n.API.Call(ctx, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: kittest.Must(n.API.List(ctx, topicapi.ListSubscriptions, wire.None{}))(t)[0].ID}))(t)
	wantWarning(t, kittest.Must(n.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: version("file").Documents})))(t).Warnings, ends)
}

func TestSubscriptionsInAProject(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	const project = `{kind: pubsub, name: erp, spec: {subscribe: ["a.*"], subscribed: [%s]}}`
	if got := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request(fmt.Sprintf(project, "a.test")))))(t); !strings.Contains(fmt.Sprint(got.Risks), "a.test") {
		t.Errorf("got the risks %+v, want the subscription that is not copied", got.Risks)
	}
	for i, topics := range []string{"a.one", "a.two", "a.one, a.three"} {
		kittest.Must(n.API.Call(ctx, projectapi.Apply, wire.WithBody(plain(request(fmt.Sprintf(project, topics))))))(t)
		if all := kittest.Must(n.API.List(ctx, topicapi.ListSubscriptions, wire.None{}))(t); len(all) != i+1 {
			t.Errorf("after %s: got %+v, want %d subscriptions", topics, all, i+1)
		}
	}
}

func keyPair(t *testing.T) (cert, key string) {
	private := kittest.Must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))(t)
	template := &x509.Certificate{NotAfter: time.Now().AddDate(1, 0, 0)}
	der := kittest.Must(x509.CreateCertificate(rand.Reader, template, template, private.Public(), private))(t)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: kittest.Must(x509.MarshalPKCS8PrivateKey(private))(t)}))
}

func TestCertificateStaysWithItsKey(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	const bank = `{kind: outgoing, name: bank, spec: {enabled: false, url: "https://127.0.0.1:1", tls: {cert: %q, key: %s}}}`
	ownCert, ownKey := keyPair(t)
	cert, key := keyPair(t)
	n.Apply(fmt.Sprintf(bank, ownCert, fmt.Sprintf("%q", ownKey)))
	in := request(fmt.Sprintf(bank, cert, `{ref: "sealed:existing"}`))
	if got := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t); len(got.Changes) > 0 {
		t.Errorf("got %+v, want no changes", got.Changes)
	}
	const mismatch = "outgoing/bank/tls.cert: the certificate does not match"
	_, err := n.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: in.Documents, Packages: []api.Package{}}))
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, mismatch)
	in.Answers.Take = []string{"outgoing/bank/tls.cert"}
	_, err = n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in))
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, mismatch)

	in.Answers.Values = map[string]json.RawMessage{"outgoing/bank/tls.key": kittest.Must(json.Marshal(key))(t)}
	merged := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t)
	if got := kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: merged.Revision})))(t); len(got.Risks) != 1 || got.Risks[0].Code != "secret_restored" {
		t.Errorf("got the risks %+v, want a restored secret", got.Risks)
	}
}

func TestReviewedPlan(t *testing.T) {
	t.Parallel()
	a, b, ctx := nodetest.Start(t, nodetest.Options{}), nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated", "network": "bench"}}), t.Context()
	const vault = "- {kind: outgoing, name: vault, spec: {type: folder, folder: {root: %s}, description: %s}}\n"
	for i, n := range []*nodetest.Node{a, b} {
		n.Apply(fmt.Sprintf(vault, fmt.Sprint("own", i), "first"))
		kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request(fmt.Sprintf(vault, "test", "first")))))(t)
	}
	in := request(fmt.Sprintf(vault, "test", "second") + "- {kind: cache, name: unselected}")
	in.Select, in.Answers.Take = []string{"outgoing/vault"}, []string{"outgoing/vault"}
	in.Digest = kittest.Must(a.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(in)))(t).Digest
	b.Apply("{kind: cache, name: unrelated}")
	merged := kittest.Must(b.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t)
	if len(merged.Changes) != 1 || !merged.Running {
		t.Errorf("got %+v, want one active change", merged)
	}
	a.Apply(fmt.Sprintf(vault, "own0", "hotfix"))
	_, err := a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in))
	kittest.WantProblem(t, err, http.StatusConflict, "review it again")

	// A developer can merge next to what backups use, but cannot change it.
	b.Apply(`{kind: backup, name: nightly, spec: {connection: vault, cron: "0 3 29 2 *", passphrase: umbrella-kiosk-17-lantern}}`)
	developer := nodetest.NewClient(t, b.Control, b.CA, kittest.Must(b.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", Role: odb.Developer, TTLSeconds: 3600})))(t).Secret)
	in = request(fmt.Sprintf(vault, "test", "third") + "- {kind: cache, name: prices}")
	kittest.Must(developer.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t)
	in.Answers.Take = []string{"outgoing/vault"}
	_, err = developer.Call(ctx, promotionapi.MergeOp, wire.WithBody(in))
	kittest.WantProblem(t, err, http.StatusForbidden, "backup/nightly")
	_, err = developer.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: merged.Revision}))
	kittest.WantProblem(t, err, http.StatusForbidden, "backup/nightly")
	wantWarning(t, kittest.Must(b.API.Call(ctx, projectapi.Apply, wire.WithBody(plain(in))))(t).Warnings, "outgoing vault (folder.root, description) is replaced, although backup/nightly uses it")
}

func TestConcurrentPromotions(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	const sources = 8
	var wg sync.WaitGroup
	for i := range sources {
		wg.Go(func() {
			in := request(fmt.Sprintf("{kind: cache, name: c%d}", i))
			in.Source.ID = fmt.Sprint("source", i)
			var err error
			if i%2 == 0 {
				_, err = n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in))
			} else {
				_, err = n.API.Call(ctx, projectapi.Apply, wire.WithBody(plain(in)))
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if got := kittest.Must(n.API.Call(ctx, promotionapi.GetDrift, wire.None{}))(t); len(got.Promotions) != sources || len(got.Items) > 0 {
		t.Errorf("got %+v, want %d promotions and no drift", got, sources)
	}
}

func TestVerificationCountsCalls(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	var first promotionapi.VerifyRequest
	for i, c := range []struct {
		options string
		calls   int64
		want    string
	}{
		{"handle: () => 1", 0, promotionapi.NotVerified},
		{"handle: () => 2", 5, promotionapi.VerificationPassed},
		{`handle: () => { throw new Error("broken") }`, 3, promotionapi.VerificationFailed},
		{`handle: () => { throw new Error("still broken") }`, 3, promotionapi.VerificationFailed},
		{`input: t.object({ id: t.string() }), handle: () => 3`, 3, promotionapi.VerificationFailed},
		{"handle: () => 4", 2, promotionapi.VerificationPassed},
	} {
		in := request("{kind: channel, name: shop, spec: {method: POST, path: /shop, service: shop}}")
		in.Packages = []api.Package{api.NewPackage("shop", map[string][]byte{
			"main.ts": []byte(`import { service, t } from "@signalbox/sdk"; export const s = service({ name: "shop", ` + c.options + " });"),
		})}
		ask := promotionapi.VerifyRequest{Revision: kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t).Revision}
		ask.Checkpoint = kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t).Checkpoint
		if i == 0 {
			first = ask
		}
		for range c.calls {
			n.Do(http.MethodPost, "/shop", "{}", "Content-Type", "application/json")
		}
		nodetest.Eventually(t, func() error { // a call is counted after its response
			got := kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t)
			miscounted := func(v promotionapi.VerifiedCalls) bool {
				return v.After.Succeeded+v.After.Failed+v.After.Rejected != c.calls
			}
			if got.Result != c.want || len(got.Items) != 2 || slices.ContainsFunc(got.Items, miscounted) {
				return fmt.Errorf("%s: got %+v, want %s after %d calls", c.options, got, c.want, c.calls)
			}
			return nil
		})
		if got := kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(first)))(t); got.Result == promotionapi.VerificationPassed {
			t.Errorf("the calls of a later version verified the first: %+v", got)
		}
	}
	first.Revision++
	_, err := n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(first))
	kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "checkpoint")
}

func TestVerificationOnTwoNodes(t *testing.T) {
	t.Parallel()
	a, ctx := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}}), t.Context()
	b := nodetest.Join(t, "second", a.JoinToken(joinapi.CreateJoinToken{}).Token)
	a.Deploy("s", `import { service } from "@signalbox/sdk"; export const s = service({ name: "s", handle: () => 1 });`)
	applied := kittest.Must(a.API.Call(ctx, projectapi.Apply, wire.WithBody(plain(request("{kind: channel, name: s, spec: {path: /s, service: s}}")))))(t)
	var ask promotionapi.VerifyRequest
	nodetest.Eventually(t, func() error { // a busy node may miss a reading
		ask = promotionapi.VerifyRequest{Revision: applied.Revision}
		ask.Checkpoint = kittest.Must(a.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t).Checkpoint
		b.Do(http.MethodGet, "/s", "")
		if got := kittest.Must(a.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t); got.Result != promotionapi.VerificationPassed {
			return fmt.Errorf("got %+v, want passed", got)
		}
		return nil
	})
	b.Stop()
	nodetest.Start(t, nodetest.Options{Dir: b.Dir})
	nodetest.Eventually(t, func() error {
		if got := kittest.Must(a.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t); got.Result != promotionapi.NotVerified || !strings.Contains(got.Detail, "second restarted") && !strings.Contains(got.Detail, "Redis") {
			return fmt.Errorf("got %+v, want not verified", got)
		}
		return nil
	})
}

func TestRepeatedRequests(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request("{kind: cache, name: old}"))))(t)
	in := request("{kind: cache, name: new}")
	in.Answers.Take = []string{"cache/old"}
	in.Digest = kittest.Must(n.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(in)))(t).Digest
	first := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t)
	n.Apply("{kind: cache, name: unrelated}")
	if got := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t); !got.Applied || got.Revision != first.Revision || len(got.Changes) != 2 {
		t.Errorf("got %+v, want the result of revision %d", got, first.Revision)
	}
	other := request("{kind: cache, name: other}")
	other.Digest = in.Digest
	_, err := n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(other))
	kittest.WantProblem(t, err, http.StatusConflict, "review it again")

	undo := promotionapi.RevertRequest{Revision: first.Revision, DryRun: true}
	undo.Digest = kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(undo)))(t).Digest
	undo.DryRun = false
	kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(undo)))(t)
	reverted := kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(undo)))(t)
	if got := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t); got.Revision != reverted.Revision+1 {
		t.Errorf("after a revert: got %+v, want a new revision", got)
	}
}

// A tenth of the definitions have changed in the source, and a hundredth on the target.
func TestMergePlanCost(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	prepare := func(count int) (plainPlan, mergePlan func() time.Duration) {
		n := nodetest.Start(t, nodetest.Options{})
		channels := func(count, changed int, field string) string {
			var b strings.Builder
			for i := range count {
				if i == changed {
					field = ""
				}
				fmt.Fprintf(&b, "---\nkind: channel\nname: c%d\nspec:\n  path: /c%[1]d\n  service: s\n  %s\n", i, field)
			}
			return b.String()
		}
		n.Deploy("s", `import { service } from "@signalbox/sdk"; export const s = service({ name: "s", handle: () => 1 });`)
		kittest.Must(n.API.Call(t.Context(), promotionapi.MergeOp, wire.WithBody(request(channels(count, 0, "")))))(t)
		n.Apply(channels(count/100, count, "description: hotfix"))
		in := request(channels(count, count/10, "timeout: 9s"))
		plainPlan = func() time.Duration {
			start := time.Now()
			kittest.Must(n.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: in.Documents, Packages: []api.Package{}})))(t)
			return time.Since(start)
		}
		mergePlan = func() time.Duration {
			start := time.Now()
			if got := kittest.Must(n.API.Call(t.Context(), promotionapi.PlanMerge, wire.WithBody(in)))(t); len(got.Changes) != count/10 {
				t.Fatalf("got %d changes, want %d", len(got.Changes), count/10)
			}
			return time.Since(start)
		}
		return plainPlan, mergePlan
	}
	planSmall, mergeSmall := prepare(5000)
	plainPlan, small := testkit.Medians(3, planSmall, mergeSmall)
	testkit.Report(t, testkit.Took("a merge plan of 5,000 definitions", small).Against("plain plan", plainPlan.Seconds()).AtMost(2))
	_, mergeLarge := prepare(50_000)
	small, large := testkit.Medians(3, mergeSmall, mergeLarge)
	testkit.Report(t, testkit.Took("a merge plan of 50,000 definitions", large).Against("5,000", small.Seconds()).AtMost(20).Target(12))
}
