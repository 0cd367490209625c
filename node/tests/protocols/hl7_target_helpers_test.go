package protocols_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	builder "signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
)

// Replies of a [byteReceiver] that are not an acknowledgement code.
const (
	replyHangUp  = "hang up"
	replyGarbage = "garbage"
	replyOtherID = "other ID" // an AA for another message, and then it hangs up
	replyLateAE  = "late AE"  // CA, and then AE
)

// byteReceiver is an MLLP server that stores the bytes of each message.
type byteReceiver struct {
	t    *testing.T
	port int

	mu       sync.Mutex
	replies  []string // for the next messages; afterwards, and for "", it is AA
	received []string
	discards bool
}

// newByteReceiver also creates its connection. settings are those below tcp.
func newByteReceiver(t *testing.T, n *nodetest.Node, connection, settings string) *byteReceiver {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	kittest.Check(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	r := &byteReceiver{t: t, port: listener.Addr().(*net.TCPAddr).Port}
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			go r.serve(c)
		}
	}()
	n.Apply(fmt.Sprintf("{kind: outgoing, name: %s, spec: {type: tcp, host: 127.0.0.1, port: %d, allow: [127.0.0.1], tls: {mode: none}, tcp: {%s}}}", connection, r.port, settings))
	return r
}

func controlID(message string) string { return strings.SplitN(message, message[3:4], 11)[9] }

func (r *byteReceiver) serve(c net.Conn) {
	defer c.Close()
	for in := bufio.NewReader(c); ; {
		frame, err := in.ReadString(0x1c)
		if err != nil {
			return
		}
		_, _ = in.Discard(1) // the next read reports a failure
		message := frame[1 : len(frame)-1]
		reply := r.record(message)
		msa := "MSA|" + reply + "|" + controlID(message) + "|no such patient"
		switch reply {
		case replyHangUp:
			return
		case replyGarbage:
			msa = "garbage"
		case replyLateAE:
			_, _ = io.WriteString(c, mllpFrame("MSH|^~\\&\rMSA|CA|"+controlID(message)))
			msa = "MSA|AE|" + controlID(message)
		case replyOtherID:
			msa = "MSA|AA|another"
		}
		if _, err := io.WriteString(c, "\x0bMSH|^~\\&|||||||ACK|1|P|2.5\r"+msa+"\r\x1c\r"); err != nil || reply == replyOtherID {
			return
		}
	}
}

func (r *byteReceiver) record(message string) (reply string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.discards {
		r.received = append(r.received, message)
	}
	if len(r.replies) > 0 {
		reply, r.replies = r.replies[0], r.replies[1:]
	}
	return cmp.Or(reply, "AA")
}

func (r *byteReceiver) plan(replies ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.replies = replies
}

// take waits for exactly so many new messages.
func (r *byteReceiver) take(count int) (got []string) {
	r.t.Helper()
	testkit.Succeeds(r.t, func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.received) != count {
			return fmt.Errorf("want %d messages, got %.300q", count, r.received)
		}
		got, r.received = r.received, nil
		return nil
	})
	return got
}

func (r *byteReceiver) expect(want ...string) {
	r.t.Helper()
	if got := r.take(len(want)); !slices.Equal(got, want) {
		r.t.Errorf("the receiver got\n%.600q, want\n%.600q", got, want)
	}
}

func saveIntegration(t *testing.T, n *nodetest.Node, text string) {
	t.Helper()
	m, err := builder.Parse([]byte(text))
	kittest.Check(t, err)
	kittest.Check(t, n.API.Do(t.Context(), integrationapi.SaveIntegration, wire.WithBody(integrationapi.SaveRequest{Model: m})))
}

// saveRelay saves an integration with an HL7 source, and returns its address. settings continue its channel.
func saveRelay(t *testing.T, n *nodetest.Node, name, settings, targets string) string {
	t.Helper()
	address := testkit.Address(t)
	saveIntegration(t, n, fmt.Sprintf("name: %s\nsource: {format: hl7, channel: {transport: tcp, tcp: {listen: %q}%s}}\ntargets: [%s]", name, address, settings, targets))
	return address
}

// saveFileImport saves an integration that reads the folder "in", and puts a file there.
func saveFileImport(t *testing.T, n *nodetest.Node, format, targets, content string) {
	t.Helper()
	n.Apply("{kind: outgoing, name: in, spec: {type: folder, folder: {root: in}}}")
	n.Apply("{kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}")
	for _, folder := range []string{"in", "out"} {
		kittest.Check(t, os.MkdirAll(filepath.Join(n.Dir, "files", folder), 0o700))
	}
	kittest.Check(t, os.WriteFile(filepath.Join(n.Dir, "files", "in", "a."+format), []byte(content), 0o600))
	const channel = "{transport: file, connection: in, backoff: 10ms, file: {settle: 0s, every: 50ms}}"
	saveIntegration(t, n, "name: import\nsource: {format: "+format+", channel: "+channel+"}\ntargets: ["+targets+"]")
}

func expectOutputFile(t *testing.T, n *nodetest.Node, name, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		if got, err := os.ReadFile(filepath.Join(n.Dir, "files", "out", name)); string(got) != want {
			return fmt.Errorf("%s has %q, want %q: %w", name, got, want, err)
		}
		return nil
	})
}

func mllpFrame(message string) string { return "\x0b" + message + "\x1c\r" }

// onlyUnresolved waits until exactly one message is unresolved.
func onlyUnresolved(t *testing.T, n *nodetest.Node) (only messageapi.Message) {
	t.Helper()
	for _, messages := range unresolvedMessages(t, n, 1) {
		only = messages[0]
	}
	return only
}
