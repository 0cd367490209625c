package tests_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/node/wire/supportapi"
	"signalbox.internal/node/wire/topicapi"
)

// sampledCode is a service that responds with its input and a version, so that each sample differs in a rehearsal.
const sampledCode = `import { service } from "@signalbox/sdk";
export const echo = service({ name: "sampled.echo", handle: (ctx, input) => {
  if (input === "fail" && %[1]d === 1) throw new Error("broken");
  return { got: "v%[1]d " + JSON.stringify(input) };
} });`

// awaitSamples rehearses a new version of sampledCode until the result has the wanted counts and text.
func awaitSamples(t *testing.T, n *nodetest.Node, want rehearsalapi.Counts, text string) {
	t.Helper()
	proposed := api.NewPackage("sampled", map[string][]byte{"main.ts": fmt.Appendf(nil, sampledCode, 9)})
	nodetest.Eventually(t, func() error {
		r, err := n.API.Call(t.Context(), rehearsalapi.StartRehearsal, wire.WithBody(rehearsalapi.Request{Packages: []api.Package{proposed}}))
		testkit.Eventually(t, "the rehearsal finishes", func() bool {
			if err == nil {
				r, err = n.API.Call(t.Context(), rehearsalapi.ShowRehearsal, rehearsalapi.IDInput{ID: r.ID})
			}
			return r.State != rehearsalapi.Running
		})
		kittest.Check(t, err)
		if got := kittest.JSON(t, r); r.Counts != want || !strings.Contains(got, text) {
			return fmt.Errorf("got %s, want %+v with %q", got, want, text)
		}
		return nil
	})
}

func TestSamplesOverTime(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), filepath.Join(testkit.DataDir(t), "node")
	n := nodetest.Start(t, nodetest.Options{Dir: dir})
	n.Deploy("sampled", fmt.Sprintf(sampledCode, 1))
	define := func(name, messages string) {
		n.Apply("{kind: channel, name: " + name + ", spec: {method: POST, path: /orders, service: sampled.echo, messages: {" + messages + "}}}")
	}
	post := func(body string) { n.Do(http.MethodPost, "/orders", body) }
	define("orders", "samples: 3")
	post(`"evicted"`)
	awaitSamples(t, n, rehearsalapi.Counts{Different: 1}, "evicted")
	for _, body := range []string{`{"iban":"hush-1"}`, `"hush-2"`, `"fail"`, `"hush-3"`} {
		post(body)
	}
	awaitSamples(t, n, rehearsalapi.Counts{Different: 3}, "hush-")

	// Neither a resend nor a rehearsal adds a sample, which would evict the one with the IBAN.
	n.Deploy("sampled", fmt.Sprintf(sampledCode, 2))
	failed := kittest.Must(n.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Outcome: []string{"failed"}}))(t).Items[0]
	if resent := kittest.Must(n.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}})))(t); resent.Items[0].Outcome != "done" {
		t.Fatalf("the resend: %+v", resent)
	}

	orders := kittest.Must(n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "orders"}))(t)
	kittest.Must(n.API.RenameDefinition(ctx, orders, definitionapi.RenameDefinition{Name: "renamed"}))(t)
	kittest.Must(n.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})))(t)
	kittest.Check(t, n.Stop())
	n = nodetest.Start(t, nodetest.Options{Dir: dir})
	awaitSamples(t, n, rehearsalapi.Counts{Different: 3}, `"renamed"`)
	wantSamplesHidden(t, n, dir)

	define("renamed", "samples: 3, redact: [iban]")
	awaitSamples(t, n, rehearsalapi.Counts{Different: 2, NotRehearsed: 1}, rehearsalapi.ReasonRedacted)

	renamed := kittest.Must(n.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "renamed"}))(t)
	kittest.Must(n.API.DeleteDefinition(ctx, renamed, ""))(t)
	define("renamed", "samples: 4")
	awaitSamples(t, n, rehearsalapi.Counts{}, rehearsalapi.ReasonNoSamples)

	post(`"hush-4"`)
	awaitSamples(t, n, rehearsalapi.Counts{Different: 1}, "hush-4")
	n.Apply("{kind: monitoring, name: main, spec: {messages: {content: none}}}")
	awaitSamples(t, n, rehearsalapi.Counts{}, rehearsalapi.ReasonNoContent)
	kittest.Check(t, n.Stop())
	if files := testkit.Glob(t, dir, "data/messages/samples/*"); len(files) > 0 {
		t.Errorf("samples remain in %q", files)
	}
}

// wantSamplesHidden checks that a search, the support bundle and the samples' file do not reveal "hush-".
func wantSamplesHidden(t *testing.T, n *nodetest.Node, dir string) {
	t.Helper()
	if found := kittest.Must(n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Search: "hush-"}))(t); len(found.Items) > 0 {
		t.Errorf("a search found %+v", found.Items)
	}
	kittest.WantNoText(t, kittest.Read(t, testkit.Glob(t, dir, "data/messages/samples/*")[0]), "hush-")
	archive := kittest.Must(n.API.Fetch(t.Context(), supportapi.Support, supportapi.BundleInput{}))(t)
	bundle := kittest.Must(zip.NewReader(bytes.NewReader(archive), int64(len(archive))))(t)
	for _, f := range bundle.File {
		kittest.WantNoText(t, string(kittest.Must(fs.ReadFile(bundle, f.Name))(t)), "hush-")
	}
}

func TestSamplesOfTransports(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("sampled", fmt.Sprintf(sampledCode, 1))
	direct, queued := testkit.Address(t), testkit.Address(t)
	for name, spec := range map[string]string{
		"async":  "method: POST, path: /async, async: true",
		"socket": "path: /socket, upgrade: websocket",
		"topic":  "transport: topic, topic: {name: orders}",
		"direct": "transport: tcp, body: json, tcp: {framing: line, listen: '" + direct + "'}",
		"queued": "transport: tcp, body: json, async: true, tcp: {framing: line, listen: '" + queued + "'}",
	} {
		n.Apply("{kind: channel, name: " + name + ", spec: {service: sampled.echo, messages: {samples: 5}, " + spec + "}}")
	}
	n.Do(http.MethodPost, "/async", `"by-async"`)
	openSocket(t, n.Traffic+"/socket").send(`"by-socket"`).expect("by-socket")
	kittest.Must(n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(`"by-topic"`)})))(t)
	for name, address := range map[string]string{"direct": direct, "queued": queued} {
		var conn net.Conn
		nodetest.Eventually(t, func() (err error) {
			conn, err = new(net.Dialer).DialContext(t.Context(), "tcp", address)
			return err
		})
		t.Cleanup(func() { _ = conn.Close() })
		kittest.Must(io.WriteString(conn, `"by-`+name+"\"\n"))(t)
	}
	for _, name := range []string{"async", "socket", "topic", "direct", "queued"} {
		awaitSamples(t, n, rehearsalapi.Counts{Different: 5}, "by-"+name)
	}

	topic := kittest.Must(n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "topic"}))(t)
	kittest.Must(n.API.Call(t.Context(), topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: topic.ID}))(t)
	awaitSamples(t, n, rehearsalapi.Counts{Different: 4}, rehearsalapi.ReasonNoSamples)
}
