package protocols_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// formerDefaults is the last release with the former defaults.
const formerDefaults = "8f45da4"

const defaultsServices = `import { type Hl7Message, service } from "@signalbox/sdk";
export const nothing = service({ name: "nothing", handle: () => ({}) });
export const call = service({ name: "call", handle(ctx, json) { ctx.conn.http("api").post("/", { json }); } });
export const relay = service({ name: "relay", handle(ctx, input) { ctx.conn.tcp("lab").hl7({ message: input as Hl7Message }); } });
export const mail = service({ name: "mail", handle(ctx, input) { ctx.conn.mail("out").send({ to: ["a@example.org"], subject: "Order", text: JSON.stringify(input) }); } });
export const push = service({ name: "push", handle(ctx, input) { ctx.conn.tcp("sink").send({ text: JSON.stringify(input) }); } });`

// defaultsPartners has the URL of an API, and the ports of an HL7 receiver, a silent receiver and a mail server.
const defaultsPartners = `{kind: outgoing, name: api, spec: {url: "%s", allow: [127.0.0.1]}}
---
{kind: outgoing, name: lab, spec: {type: tcp, host: 127.0.0.1, port: %s, allow: [127.0.0.1], tls: {mode: none}}}
---
{kind: outgoing, name: sink, spec: {type: tcp, host: 127.0.0.1, port: %s, allow: [127.0.0.1], tls: {mode: none}}}
---
{kind: outgoing, name: out, spec: {type: smtp, host: 127.0.0.1, port: %d, allow: [127.0.0.1], tls: {mode: none}, smtp: {from: b@example.org}}}
---
{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
`

// defaultsChannels has the address of the HL7 channel.
const defaultsChannels = `{kind: channel, name: call, spec: {method: POST, path: /call, service: call}}
---
{kind: channel, name: mail, spec: {method: POST, path: /mail, service: mail}}
---
{kind: channel, name: push, spec: {method: POST, path: /push, service: push}}
---
{kind: channel, name: async, spec: {method: POST, path: /async, service: nothing, async: true}}
---
{kind: channel, name: relay, spec: {transport: tcp, tcp: {listen: "%s"}, body: hl7, service: relay}}
---
{kind: channel, name: files, spec: {transport: file, connection: inbox, service: nothing, file: {settle: 0s, every: 20ms, after: delete}}}
`

// releaseNode is a node process with the channels of [TestCostOfSafeDefaults].
type releaseNode struct {
	t              *testing.T
	traffic, inbox string
	relay          *peer
	sent           atomic.Int64
}

func startRelease(t *testing.T, binary, partners string) *releaseNode {
	t.Helper()
	dir, address := t.TempDir(), testkit.Address(t)
	p := nodetest.Up(t, binary, dir)
	n := &nodetest.Node{T: t, API: p.API}
	n.Deploy("bench", defaultsServices)
	n.Apply(partners + "---\n" + fmt.Sprintf(defaultsChannels, address))
	return &releaseNode{t: t, traffic: p.Traffic, inbox: filepath.Join(dir, "files", "inbox"), relay: dial(t, address)}
}

// posting returns a workload of eight clients, each of whose requests has its own idempotency key.
func posting(path string) func(*releaseNode, int) {
	const clients = 8
	return func(n *releaseNode, count int) {
		transport := &http.Transport{MaxIdleConnsPerHost: clients}
		defer transport.CloseIdleConnections()
		var all sync.WaitGroup
		for range clients {
			all.Go(func() {
				for range count / clients {
					n.post(transport, path)
				}
			})
		}
		all.Wait()
	}
}

func (n *releaseNode) post(transport *http.Transport, path string) {
	key := fmt.Sprint(n.sent.Add(1))
	request, err := http.NewRequestWithContext(n.t.Context(), http.MethodPost, n.traffic+path, strings.NewReader(`{"order":`+key+`}`))
	if err != nil {
		n.t.Error(err)
		return
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
	response, err := transport.RoundTrip(request)
	if err != nil {
		n.t.Error(err)
		return
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		n.t.Errorf("%s responded with %d: %s", path, response.StatusCode, body)
	}
}

func (n *releaseNode) relayMessages(count int) {
	for range count {
		n.relay.send(admit(fmt.Sprint(n.sent.Add(1)), "Doe"))
		n.relay.expect("MSA|AA|")
	}
}

func (n *releaseNode) deliverFiles(count int) {
	staged := filepath.Join(n.inbox, ".staged")
	for range count {
		kittest.Check(n.t, os.WriteFile(staged, []byte("{}"), 0o600))
		kittest.Check(n.t, os.Rename(staged, filepath.Join(n.inbox, fmt.Sprint(n.sent.Add(1), ".json"))))
	}
	testkit.Eventually(n.t, "the files are picked up", func() bool { return len(testkit.Glob(n.t, n.inbox, "*.json")) == 0 })
}

// acceptAll acknowledges every HL7 message of a connection.
func acceptAll(c net.Conn) {
	defer c.Close()
	for in := bufio.NewReader(c); ; {
		frame, err := in.ReadString(0x1c)
		if err != nil {
			return
		}
		_, _ = io.WriteString(c, framed("MSH|^~\\&\rMSA|AA|"+strings.Split(frame, "|")[9]))
	}
}

// The same definitions run on both releases. Two defaults cannot meet the target: a mail has a durable
// record, and a message without a reply has its own connection.
func TestCostOfSafeDefaults(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	portOf := func(serve func(net.Conn)) string {
		_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, serve))
		return port
	}
	sink := func(c net.Conn) {
		defer c.Close()
		_, _ = io.Copy(io.Discard, c)
	}
	api := kittest.Serve(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	partners := fmt.Sprintf(defaultsPartners, api, portOf(acceptAll), portOf(sink), mailtest.NewSMTP(t, mailtest.SMTPOptions{}).Port)
	former, current := startRelease(t, testkit.BinaryOf(t, formerDefaults), partners), startRelease(t, kittest.Binary(t), partners)
	for _, w := range []struct {
		name  string
		run   func(*releaseNode, int)
		count int
		bound float64
	}{
		{"request that calls an API", posting("/call"), 8000, 0.8},
		{"HL7 relay", (*releaseNode).relayMessages, 4000, 0.8},
		{"small files", (*releaseNode).deliverFiles, 1000, 0.8},
		{"request that sends a mail", posting("/mail"), 800, 0.3},
		{"request that sends a TCP message without a reply", posting("/push"), 2000, 0.2},
		{"asynchronous request with a key", posting("/async"), 3200, 0.7},
	} {
		rateOf := func(n *releaseNode) func() float64 {
			return func() float64 {
				start := time.Now()
				w.run(n, w.count)
				return float64(w.count) / time.Since(start).Seconds()
			}
		}
		now, before := testkit.Medians(5, rateOf(current), rateOf(former))
		testkit.Report(t, testkit.Measured(w.name, now, "/s").Against("the former defaults", before).AtLeast(w.bound).Target(0.9))
	}
}
