package protocols_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/projectapi"
)

func TestAcknowledgements(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{})
	address := listen(t, n, "adt", "", "body: hl7, service: ward, track: {patient: segments.PID.3}")
	p, other := dial(t, address), dial(t, address)

	p.send(admit("1", "Slow"), admit("2", "Second"))
	<-w.entered
	other.send(admit("3", "Other"))
	other.expect("MSA|AA|3\r") // another connection is not blocked
	close(w.release)
	p.expect("\x0bMSH|^~\\&|LAB|SOUTH|HIS|NORTH|", "|ACK^A01^ACK|", "MSA|AA|1\r")
	p.expect("MSA|AA|2\r")
	w.await(t, "Other", "Slow", "Second")
	if found, err := n.API.Call(t.Context(), messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: "patient=4711"}); err != nil || len(found.Messages) != 3 {
		t.Errorf("found %d messages by their business key, want 3: %v", len(found.Messages), err)
	}

	p.send(admit("4", "Query", "||||||8859/1"))
	p.expect("MSA|AA|4\rPID|||||M\xfcller")
	for i, tc := range []struct{ name, accept, application, want string }{
		{"Doe", "AL", "NE", "CA"},
		{"Unknown", "AL", "AL", "CE"},
		{"Doe", "NE", "AL", "AA"},
		{"Doe", "NE", "NE", ""},
		{"Doe", "ER", "", ""},
		{"Unknown", "SU", "NE", ""},
		{"Unknown", "ER", "NE", "CE"},
		{"Unknown", "NE", "ER", "AE"},
	} {
		id := fmt.Sprint("E", i)
		if p.send(admit(id, tc.name, "|||", tc.accept, "|", tc.application)); tc.want != "" {
			p.expect("MSA|" + tc.want + "|" + id)
		}
	}
	always := dial(t, listen(t, n, "always", ", ack_mode: original", ""))
	always.send(admit("5", "Doe", "|||NE|NE"))
	always.expect("MSA|AA|5")
}

func TestFailuresAreListedAndResent(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{})
	const settings = "body: hl7, service: ward, max_body: 1KiB"
	address := listen(t, n, "adt", "", settings)
	p := dial(t, address)
	p.send(admit("1", "Unknown"), admit("2", "Broken"), admit("2", "Broken"), admit("3", "Echo"), admit("4", strings.Repeat("x", 100_000)),
		admit("5", "M\xfcller"), "\x0bnonsense\x1c\r", "\x0bMSH|^~\\&|cut off", admit("6", "Doe"))
	p.expect("MSA|AE|1|no such patient")
	if got := p.expect("MSA|AR|2|processing failed; reference "); strings.Contains(got, "EOF") {
		t.Errorf("the sender sees an internal error: %q", got)
	}
	p.expect("MSA|AR|2|")
	p.expect("MSA|AR|3|")
	p.expect("MSA|AE|4|", "max_body")
	p.expect("MSA|AE|5|", "hl7.charset", "...\r")
	p.expect("MSA|AE||", "must start with an MSH")
	p.expect("MSA|AA|6\r") // the frame without an end has no reply

	failed := unresolvedMessages(t, n, 7) // the repeated message is listed once
	for code, want := range map[string]int{"ward.unknown": 1, "internal": 1, "invalid_output": 1, "too_large": 1, "invalid_body": 2, "invalid_frame": 1} {
		if len(failed[code]) != want {
			t.Fatalf("want %d with the code %s, got %+v", want, code, failed)
		}
	}
	w.repaired.Store(true)
	resend(t, n, failed["internal"][0], "done")
	resend(t, n, failed["too_large"][0], "skipped")
	resend(t, n, failed["invalid_frame"][0], "refused")
	n.Apply(channelYAML("adt", address, ", charset: latin1", settings))
	for _, m := range failed["invalid_body"] {
		if strings.HasPrefix(m.Source, "5-") {
			resend(t, n, m, "done")
		}
	}
	w.await(t, "Doe", "Broken", "Müller")
}

func TestAsync(t *testing.T) {
	t.Parallel()
	o := nodetest.Options{Dir: testkit.DataDir(t), Settings: map[string]string{"drain_timeout": "1s"}}
	n, w := startWard(t, o)
	address := listen(t, n, "adt", "", "body: hl7, service: ward, async: true, topic: {max_messages: 4}")
	p := dial(t, address)
	p.send(admit("1", "Slow"), admit("2", "First"), admit("2", "First"), admit("2", "Reused"), admit("3", "Unknown"), "\x0bPID|1\x1c\r", admit("4", "Excess"))
	for _, want := range []string{"AA|1", "AA|2", "AA|2", "AA|2", "AA|3", "AE|", "AR|4"} {
		p.expect("MSA|" + want)
	}
	<-w.entered
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	p.expectClosed()

	n, w = startWard(t, o)
	close(w.release)
	w.await(t, "Slow", "First", "Reused")
	if failed := unresolvedMessages(t, n, 2); len(failed["ward.unknown"]) != 1 || len(failed["invalid_body"]) != 1 {
		t.Errorf("the failed messages are %+v", failed)
	}
}

func TestStopFinishesRunningMessages(t *testing.T) {
	t.Parallel()
	n, w := startWard(t, nodetest.Options{})
	address := listen(t, n, "adt", "", "")
	busy, idle := dial(t, address), dial(t, address)
	busy.send(admit("1", "Slow"), admit("2", "Next"))
	<-w.entered
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop() }()
	idle.expectClosed()
	close(w.release)
	busy.expect("MSA|AA|1")
	busy.expectClosed()
	if err := <-stopped; err != nil {
		t.Error(err)
	}
	w.await(t, "Slow")
}

func TestLimits(t *testing.T) {
	t.Parallel()
	n, _ := startWard(t, nodetest.Options{})
	dial(t, listen(t, n, "denied", "", "body: hl7, service: ward, allow_ips: [127.0.0.2]")).expectClosed()
	dial(t, listen(t, n, "idle", ", idle_timeout: 50ms", "")).expectClosed()

	address := listen(t, n, "single", ", max_connections: 1", "body: hl7, service: ward, allow_ips: [127.0.0.0/8]")
	first := dial(t, address)
	first.send(admit("1", "Doe"))
	first.expect("MSA|AA|1")
	dial(t, address).expectClosed()

	stalled := dial(t, listen(t, n, "stalled", ", frame_timeout: 50ms", ""))
	stalled.send(strings.TrimSuffix(admit("2", "Doe"), "\x1c\r"))
	stalled.expect("MSA|AE|2|", "incomplete")
	stalled.expectClosed()
	if failed := unresolvedMessages(t, n, 1); len(failed["invalid_frame"]) != 1 {
		t.Errorf("the failed messages are %+v", failed)
	}

	occupied := kittest.Must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))(t)
	defer occupied.Close()
	n.Apply(channelYAML("second", occupied.Addr().String(), "", "body: hl7, service: ward, async: true"))
	kittest.AwaitProblem(t, n, "change tcp.listen")
}

func TestTLS(t *testing.T) {
	t.Parallel()
	n, _ := startWard(t, nodetest.Options{})
	ca := testkit.Issue(t, nil, testkit.Wanted{CA: true, Subject: "hospital"})
	address := listen(t, n, "adt", fmt.Sprintf(", tls: true, client_ca: %q", ca.Cert), "")
	kittest.AwaitProblem(t, n, "needs a server certificate")
	server := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	n.Apply(fmt.Sprintf("kind: certificate\nname: server\nspec: {certificate: %q, key: %q}", server.Cert, server.PKCS))

	roots := x509.NewCertPool()
	roots.AddCert(ca.Leaf)
	query := func(by *testkit.Issued) *peer {
		own := testkit.Issue(t, by, testkit.Wanted{Subject: "lab"})
		p := newPeer(t, tls.Client(dial(t, address).Conn, &tls.Config{
			MinVersion: tls.VersionTLS12, RootCAs: roots, ServerName: "127.0.0.1",
			Certificates: []tls.Certificate{{Certificate: [][]byte{own.Leaf.Raw}, PrivateKey: own.Key}},
		}))
		_, _ = io.WriteString(p, admit("1", "Query")) // a rejection can fail the write or the read
		return p
	}
	query(ca).expect("MSA|AA|1", "|CN=lab")
	query(nil).expectClosed()
	plain := dial(t, address)
	plain.send(admit("2", "Doe"))
	plain.expectClosed()
}

const plainServices = `import { service, ServiceError } from "@signalbox/sdk";
export const echo = service({ name: "plain.echo", handle: (ctx, input: any) => {
  if (input === "fail") throw new ServiceError("plain.failed", "no", 400);
  return input === "quiet" ? null : input === "split" ? "a\nb" : input;
} });`

func TestOtherFramings(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("plain", plainServices)
	for name, tc := range map[string]struct{ tcp, settings, sent, want string }{
		"text":   {"line, ack: OK, nack: NO, charset: latin1", "text", "K\xf6ln\r\nquiet\nfail\nsplit\nend\n", "K\xf6ln\nOK\nNO\nNO\nend\n"},
		"json":   {"line", "json", "{\"a\": 1}\n{\n\"b\"\n", "{\"a\":1}\n\"b\"\n"},
		"binary": {"length, length_bytes: 2", "binary", "\x00\x02\xff\n", "\x00\x02\xff\n"},
		"async":  {"mllp, ack: OK", "text, async: true", "\x0ba\x1c\r", "\x0bOK\x1c\r"},
	} {
		p := dial(t, listen(t, n, name, ", framing: "+tc.tcp, "service: plain.echo, body: "+tc.settings))
		p.send(tc.sent)
		_ = p.Conn.(*net.TCPConn).CloseWrite()
		if got, err := io.ReadAll(p); string(got) != tc.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, tc.want)
		}
	}

	n.Apply("kind: channel\nname: web\nspec: {method: POST, path: /hl7, body: hl7, service: plain.echo}")
	if got := n.Do("POST", "/hl7", "MSH|^~\\&|A\rPID|1").Body; !strings.Contains(got, `{"PID":{"1":"1"}}`) {
		t.Errorf("over HTTP: %s", got)
	}
	for want, definition := range map[string]string{
		"tcp.listen":   channelYAML("x", "2575", "", "body: hl7, service: plain.echo"),
		"must be hl7":  channelYAML("x", ":2575", "", "service: plain.echo"),
		"tcp.tls=true": channelYAML("x", ":2575", ", client_ca: x", "body: hl7, service: plain.echo"),
		"tcp.ack":      channelYAML("x", ":2575", ", ack: OK", "body: hl7, service: plain.echo"),
		"tcp.charset":  channelYAML("x", ":2575", ", charset: utf-16", "body: hl7, service: plain.echo"),
		"attempts":     channelYAML("x", ":2575", "", "body: hl7, service: plain.echo, attempts: 3"),
		"at most 4MiB": channelYAML("x", ":2575", "", "body: hl7, service: plain.echo, async: true, max_body: 5MiB"),
		"example 2575": "kind: outgoing\nname: x\nspec: {type: tcp, host: 127.0.0.1}",
	} {
		_, err := n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "x.yaml", Text: definition}}}))
		if err == nil || !strings.Contains(strings.ReplaceAll(err.Error(), "/", "."), want) {
			t.Errorf("got %v, want an error about %s", err, want)
		}
	}
}
