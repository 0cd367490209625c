package integration_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/tests/kittest"
)

// casePartners are the remote systems of a case. They reply as scripted, and record what they receive.
type casePartners struct {
	urls    map[string]string // of the HTTP servers, by connection
	smtp    *mailtest.SMTP    // nil unless the case uses it
	execute func(statements []string)
	queued  bool // a target has a queue, which delivers after the run has ended

	mu          sync.Mutex
	replies     []*scriptedReply
	requests    []receivedRequest
	messages    []string
	mailsBefore int
}

type scriptedReply struct {
	caseReply
	body string
	used bool
}

type receivedRequest struct {
	line, body string
	header     http.Header
	scripted   bool // a reply names it
}

func newCasePartners(c *caseSite) *casePartners {
	p := &casePartners{urls: map[string]string{}}
	p.execute = func(statements []string) {
		for _, statement := range statements {
			if _, err := c.db.client.ExecContext(c.t.Context(), statement); err != nil {
				c.t.Errorf("%s: %v", statement, err)
			}
		}
	}
	for name, prefix := range map[string]string{"api": "", "other": "other:"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { p.serveHTTP(w, r, prefix) }))
		c.t.Cleanup(server.Close)
		p.urls[name] = server.URL
	}
	return p
}

// expand inserts the URLs of the HTTP servers.
func (p *casePartners) expand(text string) string {
	return strings.NewReplacer("${api}", p.urls["api"], "${other}", p.urls["other"]).Replace(text)
}

// script sets the replies for the next run, and forgets what the previous one has sent.
func (p *casePartners) script(c *caseSite, replies []caseReply) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.replies, p.requests, p.messages = nil, nil, nil
	for _, reply := range replies {
		p.replies = append(p.replies, &scriptedReply{caseReply: reply, body: p.expand(c.render(reply.Body))})
	}
	if p.smtp != nil {
		p.mailsBefore = len(p.smtp.Received())
	}
}

// nextReply returns the first unused reply that matches, or else the last one that does. The caller holds mu.
func (p *casePartners) nextReply(matches func(caseReply) bool) scriptedReply {
	var last scriptedReply
	for _, reply := range p.replies {
		if !matches(reply.caseReply) {
			continue
		}
		last = *reply
		if !reply.used {
			reply.used = true
			break
		}
	}
	return last
}

func (p *casePartners) httpSpec(name string) settings {
	return settings{"type": "http", "url": p.urls[name], "ping_path": "/ping", "allow": []string{"127.0.0.1"}}
}

func (p *casePartners) serveHTTP(w http.ResponseWriter, r *http.Request, prefix string) {
	if r.URL.Path == "/ping" {
		return
	}
	body, _ := io.ReadAll(r.Body) // a truncated body differs from the expected one
	line := r.Method + " " + prefix + r.RequestURI
	p.mu.Lock()
	reply := p.nextReply(func(r caseReply) bool { return r.Ack == "" && (r.Request == "" || matchesText(line, r.Request)) })
	p.requests = append(p.requests, receivedRequest{line, string(body), r.Header, reply.Request != ""})
	p.mu.Unlock()

	p.execute(reply.SQL)
	if reply.HangUp {
		panic(http.ErrAbortHandler)
	}
	if reply.Raw != "" {
		respondRaw(cmp.Or(reply.Status, http.StatusOK), reply.Raw)(w, r)
		return
	}
	if strings.HasPrefix(reply.body, "{") || strings.HasPrefix(reply.body, "[") {
		w.Header().Set("Content-Type", "application/json")
	}
	for name, value := range reply.Headers {
		w.Header().Set(name, p.expand(value))
	}
	w.WriteHeader(cmp.Or(reply.Status, http.StatusOK))
	_, _ = io.WriteString(w, reply.body)
}

func (p *casePartners) startSMTP(t *testing.T) settings {
	p.smtp = mailtest.NewSMTP(t, mailtest.SMTPOptions{})
	return loopback("smtp", p.smtp.Port, settings{"tls": settings{"mode": "none"}, "smtp": settings{"from": "node@example.com"}})
}

func (p *casePartners) startLab(t *testing.T) settings {
	listener := kittest.Must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))(t)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serveMLLP(conn) // until the node closes the connection
		}
	}()
	return loopback("tcp", int(netip.MustParseAddrPort(listener.Addr().String()).Port()), settings{"tls": settings{"mode": "none"}})
}

func (p *casePartners) serveMLLP(conn net.Conn) {
	defer conn.Close()
	for frames := bufio.NewReader(conn); ; {
		message, err := readFrame(frames)
		if err != nil {
			return
		}
		p.mu.Lock()
		reply := p.nextReply(func(r caseReply) bool { return r.Ack != "" })
		p.messages = append(p.messages, message)
		p.mu.Unlock()

		p.execute(reply.SQL)
		header, _, _ := strings.Cut(message, "\n")
		controlID := append(strings.Split(header, "|"), make([]string, 10)...)[9]
		for code := range strings.FieldsSeq(cmp.Or(reply.Ack, "AA")) {
			if code != "none" {
				_ = writeFrame(conn, fmt.Sprintf("MSH|^~\\&|LAB||||20270301||ACK|1|P|2.5\nMSA|%s|%s|%s\n", code, controlID, reply.body))
			}
		}
		if reply.HangUp {
			return
		}
	}
}

// readFrame returns an MLLP message with a line per segment. A line feed within it is shown as \n.
func readFrame(r *bufio.Reader) (string, error) {
	frame, err := r.ReadString(0x1c)
	_, message, _ := strings.Cut(strings.TrimSuffix(frame, "\x1c"), "\v")
	return strings.NewReplacer("\n", `\n`, "\r", "\n").Replace(message), err
}

func writeFrame(w io.Writer, message string) error {
	_, err := io.WriteString(w, "\v"+strings.ReplaceAll(message, "\n", "\r")+"\x1c\r")
	return err
}

// received returns what has arrived during the current run.
func (p *casePartners) received() (requests []receivedRequest, messages []string, mails []mailtest.Received) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.smtp != nil {
		mails = p.smtp.Received()[p.mailsBefore:]
	}
	return p.requests, p.messages, mails
}
