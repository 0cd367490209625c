package operations_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

// The second HMAC-SHA256 test case of RFC 4231, whose key is "Jefe".
const (
	signedText = "what do ya want for nothing?"
	signature  = "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"
)

func secretUser(name string) string {
	return `import { hmac, service, ServiceError } from "@signalbox/sdk";
export const run = service({ name: "` + name + `", handle(ctx, input: any) {
  if (input.call) return ctx.invoke(input.call, {});
  if (input.sign) return hmac.sign("sha256", ctx.secretRef("k"), input.sign);
  if (input.send) return ctx.conn.http("partner").post("/{p}", { secrets: { "/params/p": ctx.secretRef("k"), "/json/t": ctx.secretRef("k") } }).status;
  const v = ctx.secret("k");
  if (!input.leak) return v;
  ctx.log.warn("using " + v, { v, nested: JSON.stringify(input) });
  ctx.track("order", v);
  ctx.conn.http("partner").post("/{p}", { params: { p: v }, text: input.leak });
  throw input.plain ? new Error("bad " + v) : new ServiceError("shop.bad", "bad " + v, 500, { v });
} });`
}

func secretYAML(spec string) string { return "{kind: secret, name: k, spec: {" + spec + "}}" }

// recordingServer returns the URL of a server, and the paths and bodies that it has received.
func recordingServer(t *testing.T) (string, *testkit.Buffer) {
	t.Helper()
	got := &testkit.Buffer{}
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" { // a health check
			return
		}
		body, _ := io.ReadAll(r.Body)
		if z, err := gzip.NewReader(bytes.NewReader(body)); err == nil {
			body, _ = io.ReadAll(z)
		}
		_, _ = fmt.Fprintf(got, "%s %s\n", r.URL.Path, body)
	}))
	t.Cleanup(s.Close)
	return s.URL, got
}

func addPartner(t *testing.T, n *nodetest.Node) *testkit.Buffer {
	t.Helper()
	url, got := recordingServer(t)
	n.Apply(fmt.Sprintf("{kind: outgoing, name: partner, spec: {url: %q, allow: [127.0.0.1]}}", url))
	return got
}

func awaitMessages(t *testing.T, n *nodetest.Node, q messageapi.MessageQuery, count int) (found []messageapi.Message) {
	t.Helper()
	testkit.Eventually(t, "the messages are listed", func() bool {
		found = kittest.Must(n.API.Call(t.Context(), messageapi.ListMessages, q))(t).Items
		return len(found) >= count
	})
	return found
}

func TestSecretNeedsAGrant(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	partner, sign := addPartner(t, n), `{"sign":"`+signedText+`"}`
	n.Deploy("shop", secretUser("shop.run"))
	n.Deploy("other", secretUser("shop.other"))
	kittest.WantInvoke(t, n.API, "shop.run", `{}`, "not found")
	failed := awaitMessages(t, n, messageapi.MessageQuery{Unresolved: true}, 1)[0]
	n.Apply(secretYAML("value: Jefe, packages: [shop]"))
	kittest.WantInvoke(t, n.API, "shop.run", `{}`, "not readable")
	kittest.WantInvoke(t, n.API, "shop.run", sign, signature)
	kittest.WantInvoke(t, n.API, "shop.run", `{"send":true}`, "200")

	n.Apply(secretYAML("value: Jefe, packages: [shop], readable: true"))
	kittest.WantInvoke(t, n.API, "shop.run", `{}`, "Jefe")
	kittest.WantInvoke(t, n.API, "shop.run", `{"call":"shop.other"}`, "not granted to the package other")
	for _, input := range []string{`{}`, sign, `{"send":true}`} {
		kittest.WantInvoke(t, n.API, "shop.other", input, "not granted")
	}
	for input, pkg := range map[string]string{`{}`: "shop", sign: "shop", `{"send":true}`: "shop", `{"call":"shop.run"}`: "other"} {
		code := api.NewPackage(pkg, map[string][]byte{"a.ts": []byte(secretUser("tried"))})
		if got := kittest.Must(n.API.Call(ctx, trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: code, Service: "tried", Input: []byte(input), Live: true})))(t); got.Code != "secret.denied" {
			t.Errorf("trial with %s: %+v", input, got)
		}
	}
	if got := partner.String(); got != "/Jefe {\"t\":\"Jefe\"}\n" {
		t.Errorf("the partner received %q", got)
	}
	if refs := kittest.Must(n.API.List(ctx, definitionapi.ListReferences, definitionapi.Key{Kind: "secret", Name: "k"}))(t); len(refs) != 6 {
		t.Errorf("references: %+v, want three lines in each service", refs)
	}

	// The service moves to another package. Its earlier code does not inherit that package's grant.
	n.Deploy("shop", secretUser("shop.rest"))
	n.Deploy("store", secretUser("shop.run"))
	kittest.WantInvoke(t, n.API, "shop.run", `{}`, "not granted to the package store")
	n.Apply(secretYAML("value: Jefe, packages: [store], readable: true"))
	resent := kittest.Must(n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}, Version: "then"})))(t)
	wantWarning(t, []string{fmt.Sprint(resent)}, "not granted to the package shop")
}

func TestSecretGrantNeedsAnAdminOrANewValue(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	dev := nodetest.NewClient(t, n.Control, n.CA, kittest.Must(n.API.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", Role: odb.Developer, TTLSeconds: 3600})))(t).Secret)
	denied := func(_ any, err error) {
		t.Helper()
		kittest.WantProblem(t, err, http.StatusForbidden, "or a new value")
	}
	stored := func() odb.Definition {
		return kittest.Must(dev.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "secret", Name: "k"}))(t)
	}
	retained := fmt.Sprintf("value: {ref: %q}, ", projectapi.SecretPlaceholder)
	granted := kittest.Must(dev.Call(ctx, promotionapi.MergeOp, wire.WithBody(request(secretYAML("value: first-value, packages: [shop, mine]")))))(t)
	original := stored()
	revoked := kittest.Must(dev.Call(ctx, promotionapi.MergeOp, wire.WithBody(request(secretYAML(retained+"packages: [shop]")))))(t)

	for _, spec := range []string{retained + "packages: [shop, mine]", retained + "packages: [shop], readable: true"} {
		denied(dev.Call(ctx, promotionapi.MergeOp, wire.WithBody(request(secretYAML(spec)))))
		denied(dev.Call(ctx, projectapi.Apply, wire.WithBody(plain(request(secretYAML(spec))))))
	}
	denied(dev.Call(ctx, projectapi.Apply, wire.WithBody(plain(request(secretYAML(`value: {ref: "env:SHOP_KEY"}, packages: [shop]`))))))
	denied(dev.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: revoked.Revision})))
	denied(dev.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: granted.Revision})))
	n.Apply("[{kind: variable, name: list, spec: {value: [shop]}}, {kind: variable, name: one, spec: {value: shop}}, {kind: variable, name: flag, spec: {value: false}}]")
	for _, bound := range []string{"packages: {var: list}", "packages: [{var: one}]", "readable: {var: flag}"} {
		_, err := dev.Call(ctx, projectapi.Apply, wire.WithBody(plain(request(secretYAML(retained+bound)))))
		kittest.WantProblem(t, err, http.StatusUnprocessableEntity, "")
	}

	// A grant that came with a new value does not extend to the old one.
	kittest.Must(dev.Call(ctx, projectapi.Apply, wire.WithBody(plain(request(secretYAML("value: second-value, packages: [shop, mine]"))))))(t)
	original.Version = stored().Version
	denied(dev.UpdateDefinition(ctx, original, ""))
	renamed := kittest.Must(dev.RenameDefinition(ctx, stored(), definitionapi.RenameDefinition{Name: "renamed"}))(t)
	kittest.Must(dev.DeleteDefinition(ctx, renamed.Definition, ""))(t)
	denied(dev.Call(ctx, definitionapi.CreateDefinitionOp, definitionapi.CreateDefinitionInput{Kind: "secret", Body: definitionapi.CreateDefinition{Name: "k", Spec: original.Spec}}))
	kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: granted.Revision})))(t)
}

// Both values contain the marker, which no escaping changes.
const marker, oldValue, newValue = "zebra", `zebra "one"/<&`, "zebra-two"

func wantMasked(t *testing.T, what, text string) {
	t.Helper()
	if i := strings.Index(text, marker); i >= 0 {
		t.Errorf("%s reveals the secret: %s", what, text[max(0, i-200):min(len(text), i+50)])
	}
}

// wantRecordsMasked checks what the admin API shows of the calls so far.
func wantRecordsMasked(t *testing.T, n *nodetest.Node) {
	t.Helper()
	ctx := t.Context()
	all := []any{kittest.Must(n.API.Call(ctx, logapi.Logs, logapi.Input{}))(t), kittest.Must(n.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{}))(t), string(kittest.Must(n.API.Export(ctx))(t))}
	for _, m := range append(awaitMessages(t, n, messageapi.MessageQuery{Unresolved: true}, 3), awaitMessages(t, n, messageapi.MessageQuery{}, 4)...) {
		content := kittest.Must(n.API.Call(ctx, messageapi.GetMessageContent, wire.ID{ID: m.ID}))(t)
		wantWarning(t, []string{string(kittest.Must(json.Marshal(content))(t))}, "•••")
		all = append(all, m, content, kittest.Must(n.API.Call(ctx, messageapi.GetTrace, messageapi.TraceInput{CID: m.CID}))(t), kittest.Must(n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}, Edit: true, DryRun: true})))(t))
	}
	wantMasked(t, "the admin API", string(kittest.Must(json.Marshal(all))(t)))
	bundle := kittest.Must(n.API.Fetch(ctx, supportapi.Support, supportapi.BundleInput{}))(t)
	for _, f := range kittest.Must(zip.NewReader(bytes.NewReader(bundle), int64(len(bundle))))(t).File {
		wantMasked(t, f.Name, string(kittest.Must(io.ReadAll(kittest.Must(f.Open())(t)))(t)))
	}
}

func TestSecretIsMaskedEverywhere(t *testing.T) {
	t.Parallel()
	log := &testkit.Buffer{}
	collector, traces := recordingServer(t)
	n, ctx := nodetest.Start(t, nodetest.Options{Log: log}), t.Context()
	partner := addPartner(t, n)
	set := func(value string) {
		n.Apply(secretYAML(fmt.Sprintf("value: %q, packages: [shop], readable: true", value)))
	}
	set(oldValue)
	n.Deploy("shop", secretUser("shop.run"))
	n.Apply(`
- {kind: monitoring, name: default, spec: {messages: {keep: all, content: all}, traces: {endpoint: "` + collector + `/v1/traces", allow: [127.0.0.1]}}}
- {kind: channel, name: web, spec: {method: POST, path: /run, service: shop.run}}
- {kind: channel, name: events, spec: {transport: topic, topic: {name: orders}, service: shop.run, attempts: 1}}
- {kind: job, name: nightly, spec: {service: shop.run, cron: "0 3 29 2 *", payload: {}}}`)
	leak := fmt.Sprintf(`{"leak":%q}`, oldValue)
	wantMasked(t, "an error response", n.Do(http.MethodPost, "/run", leak, "Content-Type", "application/json").Body)
	n.Do(http.MethodPost, "/run", `{"plain":true,`+leak[1:], "Content-Type", "application/json")
	kittest.Must(n.API.Call(ctx, topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(leak)})))(t)
	run := kittest.Must(n.API.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{})))(t)
	testkit.Eventually(t, "the job's result is masked", func() bool {
		return bytes.Contains(kittest.Must(json.Marshal(kittest.Must(n.API.Call(ctx, jobapi.ShowRun, wire.ID{ID: run.ID}))(t)))(t), []byte("•••"))
	})
	wantRecordsMasked(t, n)

	set(newValue)
	kittest.WantInvoke(t, n.API, "shop.run", leak, "bad •••")
	for rotation := (keyapi.Rotation{}); !rotation.Finished; {
		rotation = kittest.Must(n.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{Key: rotation.Key})))(t)
	}
	testkit.Eventually(t, "traces are exported", func() bool { return strings.Contains(traces.String(), "shop.bad") })
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir, Log: log})
	kittest.WantInvoke(t, n.API, "shop.run", `{}`, newValue)
	wantRecordsMasked(t, n)
	for _, m := range awaitMessages(t, n, messageapi.MessageQuery{Unresolved: true}, 3) {
		_, err := n.API.Call(ctx, trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: api.NewPackage("shop", map[string][]byte{"a.ts": []byte(secretUser("shop.run"))}), Message: m.ID}))
		kittest.WantProblem(t, err, http.StatusConflict, "contains a secret")
		before := partner.String()
		kittest.Must(n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}})))(t)
		wantWarning(t, []string{strings.TrimPrefix(partner.String(), before)}, "/"+newValue+" "+oldValue)
	}
	wantWarning(t, []string{log.String()}, "using •••")
	wantMasked(t, "the log", log.String())
	wantMasked(t, "the trace export", traces.String())
}
