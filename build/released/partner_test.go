package released_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
)

// delivery is what a partner has received, in the format of a release's partner.log.
type delivery struct {
	text string // starts with the request's path, hl7 or mail
	key  string // the Idempotency-Key or Message-ID
}

// releasedDelivery returns what the partner had received before a fixture was stored.
func releasedDelivery(t *testing.T, fixture, log, text string) delivery {
	t.Helper()
	for _, line := range lines(t, fixture, log) {
		if key, ok := strings.CutPrefix(line, text+"\t"); ok {
			return delivery{text, key}
		}
	}
	t.Fatalf("%s/%s lacks %s", fixture, log, text)
	return delivery{}
}

// partner is the HTTP API, OAuth 2 provider, HL7 receiver and mail server of the released samples.
type partner struct {
	url               string
	hl7Port, smtpPort int

	mu       sync.Mutex
	received []delivery // until a check expects them
}

// startPartner runs a partner, and fails the test if it ends with a delivery that no check has expected.
// Start it before the node, so that the node has stopped by then.
func startPartner(t *testing.T) *partner {
	t.Helper()
	p := &partner{}
	t.Cleanup(func() {
		if repeated := p.take("", 0); len(repeated) > 0 {
			t.Errorf("the partner has also received %q", repeated)
		}
	})
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.url, p.hl7Port, p.smtpPort = server.URL, serveTCP(t, p.serveHL7), serveTCP(t, p.serveSMTP)
	return p
}

func (p *partner) record(text, key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.received = append(p.received, delivery{text, key})
}

// take removes and returns all deliveries with a prefix, unless there are fewer than atLeast.
func (p *partner) take(prefix string, atLeast int) []delivery {
	p.mu.Lock()
	defer p.mu.Unlock()
	var taken, rest []delivery
	for _, d := range p.received {
		if strings.HasPrefix(d.text, prefix) {
			taken = append(taken, d)
		} else {
			rest = append(rest, d)
		}
	}
	if len(taken) < atLeast {
		return nil
	}
	p.received = rest
	return taken
}

// expect waits for exactly these deliveries with a prefix, in order. want omits the prefix.
func (p *partner) expect(t *testing.T, prefix string, want ...string) (deliveries []delivery) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("the partner has received %q with the prefix %q", want, prefix), func() bool {
		deliveries = p.take(prefix, len(want))
		return deliveries != nil
	})
	var got []string
	for _, d := range deliveries {
		got = append(got, strings.TrimPrefix(d.text, prefix))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the partner has received %q with the prefix %q, want %q", got, prefix, want)
	}
	return deliveries
}

func (p *partner) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	switch {
	case r.Method != http.MethodPost: // a ping
		fmt.Fprint(w, "{}")
	case r.URL.Path == "/token":
		p.record("/token "+r.FormValue("refresh_token"), "")
		fmt.Fprint(w, `{"token_type":"Bearer","access_token":"next-access","refresh_token":"next-refresh","expires_in":3600}`)
	case r.URL.Path == "/me":
		json.NewEncoder(w).Encode(object{"token": r.Header.Get("Authorization")})
	default:
		var body object
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			body = object{"invalid": err.Error()}
		}
		sorted, _ := json.Marshal(body)
		p.record(r.URL.Path+" "+string(sorted), r.Header.Get("Idempotency-Key"))
		fmt.Fprint(w, "{}")
	}
}

// serveTCP calls serve for each connection to the returned loopback port.
func serveTCP(t *testing.T, serve func(net.Conn)) (port int) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}()
	return l.Addr().(*net.TCPAddr).Port
}

// serveHL7 acknowledges each MLLP frame.
func (p *partner) serveHL7(conn net.Conn) {
	for frames := bufio.NewReader(conn); ; {
		frame, err := frames.ReadString(0x1c)
		if err != nil {
			return
		}
		_, message, _ := strings.Cut(strings.TrimSuffix(frame, "\x1c"), "\v")
		p.record("hl7 "+message, "")
		if fields := strings.Split(message, "|"); len(fields) > 9 {
			fmt.Fprintf(conn, "\vMSH|^~\\&|LAB||||20270101||ACK|1|P|2.5\rMSA|AA|%s\r\x1c\r", fields[9])
		}
	}
}

// serveSMTP accepts every mail.
func (p *partner) serveSMTP(conn net.Conn) {
	session := textproto.NewConn(conn)
	session.PrintfLine("220 partner")
	var recipients []string
	for line, err := session.ReadLine(); err == nil; line, err = session.ReadLine() {
		switch verb, argument, _ := strings.Cut(line, " "); verb {
		case "MAIL":
			recipients = nil
		case "RCPT":
			recipients = append(recipients, strings.Trim(strings.TrimPrefix(argument, "TO:"), "<>"))
		case "DATA":
			session.PrintfLine("354 continue")
			m, err := mail.ReadMessage(session.DotReader())
			if err != nil {
				return
			}
			io.Copy(io.Discard, m.Body)
			p.record("mail "+m.Header.Get("Subject")+" to "+strings.Join(recipients, ","), m.Header.Get("Message-ID"))
		case "QUIT":
			session.PrintfLine("221 bye")
			return
		}
		session.PrintfLine("250 OK")
	}
}
