package services_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
)

func TestCorrelationIDNeverDeduplicates(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	const cid = "shipment-4711"
	s.startPacking("parcels")
	for range 3 {
		s.send("/scan", "parcels", 200, cidHeader, cid)
	}
	s.wantBooked("scan", "parcels", 3)

	for i := range 2 {
		s.send("/order", "plain", 200, cidHeader, cid)
		s.send("/order", "keys", 200, cidHeader, cid, keyHeader, fmt.Sprint(i))
		s.send("/queue", "queued", 202, cidHeader, cid)
		s.text(s.API.Invoke(t.Context(), "order", []byte(orderBody("invoked")), cid))
		s.text(s.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{Payload: []byte(orderBody("job"))})))
		testkit.Eventually(t, "the background work has run", func() bool { return s.count("receipt", "queued") > i && s.count("receipt", "job") > i })

		internal := []string{"Signalbox-Hop-Id", "chosen", "Signalbox-Hop-Retry", "1"}
		kittest.WantNoText(t, strings.ToLower(s.send("/order", "header", 200, internal...).Body), "signalbox-hop", "chosen")
		kittest.WantNoText(t, strings.ToLower(s.send("/order", "headers", 200, append(internal, cidHeader, cid)...).Body), "signalbox-hop", "chosen")
	}
	generated := s.send("/order", "echoed", 200).Header.Get(cidHeader)
	s.send("/order", "echoed", 200, cidHeader, generated, keyHeader, "new")

	s.Apply("kind: channel\nname: socket\nspec: {path: /socket, upgrade: websocket, service: order}")
	conn, _, err := websocket.Dial(t.Context(), s.Traffic+"/socket", &websocket.DialOptions{HTTPHeader: http.Header{cidHeader: {cid}, keyHeader: {"k"}}}) //nolint:bodyclose // the library closes it
	s.text(nil, err)
	defer conn.CloseNow()
	for range 2 {
		s.text(nil, conn.Write(t.Context(), websocket.MessageText, []byte(orderBody("socket"))))
		_, _, err = conn.Read(t.Context())
		s.text(nil, err)
	}
	for _, no := range []string{"plain", "keys", "queued", "invoked", "job", "header", "headers", "echoed", "socket"} {
		s.wantBooked("pay", no, 2)
	}
}

func TestIdempotencyKeyIdentifiesARequest(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.fail("/order", "retried", keyHeader, "k")
	s.send("/order", "retried", 200, keyHeader, `"k"`, cidHeader, "another-one")
	s.wantBooked("pay", "retried", 1)

	s.startPacking("parcel")
	s.fail("/scan", "parcel", keyHeader, "k")
	s.send("/scan", "parcel", 200, keyHeader, "k")
	s.wantBooked("scan", "parcel", 1)

	for range 2 {
		s.send("/order", "scoped", 200, keyHeader, "k")
		s.send("/secured", "scoped", 200, keyHeader, "k", "X-Api-Key", "key-of-ada-0123456789")
		s.send("/secured", "scoped", 200, keyHeader, "k", "X-Api-Key", "key-of-bob-0123456789")
	}
	s.wantBooked("pay", "scoped", 3)
}

func TestRedeliveredWebhookStartsOneRun(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	first := s.fail("/hook", "event", signed("event")...)
	s.fail("/hook", "event", signed("event", keyHeader, "unsigned")...)
	s.resend(first)
	s.send("/hook", "event", 200, signed("event")...)
	s.wantBooked("pay", "event", 1)

	s.fail("/hook", "switched", signed("switched")...)
	s.Apply("kind: channel\nname: hook\nspec: {method: POST, path: /hook, service: order, security: [stripe], async: true}")
	s.send("/hook", "switched", 202, signed("switched")...)
	testkit.Eventually(t, "the queued delivery has run", func() bool { return s.count("receipt", "switched") == 2 })
	s.wantBooked("pay", "switched", 1)
}

func TestResendRetainsTheIdentity(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.Apply("kind: monitoring\nname: default\nspec: {messages: {keep: all, content: all}}")
	s.fail("/order", "twins", cidHeader, "one-for-both")
	s.fail("/order", "twins", cidHeader, "one-for-both")
	if resent := s.resend("one-for-both"); len(resent) != 2 {
		t.Errorf("resent %+v, want both requests", resent)
	}
	s.wantBooked("pay", "twins", 2)

	cids := map[string]string{"order": s.fail("/order", "order"), "orders": s.failOnTopic("orders", "orders")}
	s.on("receipt", status(http.StatusInternalServerError))
	s.send("/queue", "queue", 202)
	cids["queue"] = s.awaitFailure(func(m messageapi.Message) bool { return m.Channel == "queue" }).CID
	for channel, cid := range cids {
		resent := s.resend(cid)[0]
		d, err := s.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: channel})
		s.text(nil, err)
		s.text(s.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: channel + "-renamed"}))
		attempts, err := s.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: resent.CID})
		s.text(nil, err)
		s.resend(attempts.Items[0].ID) // although it has succeeded
		s.wantBooked("receipt", channel, 3)
		s.wantBooked("pay", channel, 1)
	}
}

func TestSourcesIdentifyTheirMessages(t *testing.T) {
	t.Parallel()
	dir, address := testkit.DataDir(t), testkit.Address(t)
	s := shopOn(t, nodetest.Start(t, nodetest.Options{Dir: dir}), "")
	inbox := filepath.Join(dir, "files", "inbox")
	s.text(nil, os.MkdirAll(inbox, 0o700))
	s.Deploy("ward", `import { service } from "@signalbox/sdk";
export default service({ name: "admit", handle(ctx) { ctx.invoke("order", { no: "patient" }); } });`)
	s.Apply(fmt.Sprintf(`
- {kind: channel, name: ward, spec: {transport: tcp, tcp: {listen: %q}, body: hl7, service: admit}}
- {kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
- {kind: channel, name: files, spec: {transport: file, connection: inbox, service: order, attempts: 1, file: {settle: 0s, every: 50ms}}}`, address))

	var conn net.Conn
	testkit.Succeeds(t, func() (err error) {
		conn, err = net.Dial("tcp", address)
		return err
	})
	defer conn.Close()
	replies := bufio.NewReader(conn)
	for _, controlID := range []string{"1", "1", "2"} {
		fmt.Fprintf(conn, "\x0bMSH|^~\\&|A|B|C|D|20270101||ADT^A01|%s|P|2.5\r\x1c\r", controlID)
		kittest.WantText(t, s.text(replies.ReadString('\x1c')), "MSA|AA")
	}
	s.wantBooked("pay", "patient", 2)

	s.on("receipt", status(http.StatusInternalServerError))
	staged := filepath.Join(t.TempDir(), "order.json")
	s.text(nil, os.WriteFile(staged, []byte(orderBody("file")), 0o600))
	s.text(nil, os.Rename(staged, filepath.Join(inbox, "order.json")))
	s.resend(s.awaitFailure(func(m messageapi.Message) bool { return m.Channel == "files" }).ID)
	s.wantBooked("pay", "file", 1)
}
