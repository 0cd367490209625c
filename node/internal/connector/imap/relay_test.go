package imap_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
)

// relay makes a real server deviate as Exchange Online does.
type relay struct {
	address string
	size    atomic.Pointer[string]    // replaces RFC822.SIZE
	rule    atomic.Pointer[relayRule] // which commands the server never sees
	moves   atomic.Int64
	logins  atomic.Int64

	noKeywords atomic.Bool
}

type relayRule struct {
	command  *regexp.Regexp
	response string
}

const throttled = "NO Request is throttled. Suggested Backoff Time: %d milliseconds"

var statedSize = regexp.MustCompile(`RFC822\.SIZE \d+`)

func newRelay(t *testing.T, target string) *relay {
	t.Helper()
	r := &relay{}
	r.address = connectortest.ServeConns(t, nil, func(client net.Conn) {
		server, err := new(net.Dialer).DialContext(t.Context(), "tcp", target)
		if err != nil {
			return
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			copyLines(client, server, func(line string) string {
				if r.noKeywords.Load() && strings.Contains(line, "PERMANENTFLAGS") {
					return "* OK [PERMANENTFLAGS (\\Seen \\Answered \\Flagged \\Deleted \\Draft $MDNSent)] Permanent flags\r\n"
				}
				if size := r.size.Load(); size != nil {
					return statedSize.ReplaceAllString(line, *size)
				}
				return line
			})
		}()
		copyLines(server, client, func(line string) string {
			if strings.Contains(line, " UID MOVE ") {
				r.moves.Add(1)
			}
			if strings.Contains(line, " AUTHENTICATE ") || strings.Contains(line, " LOGIN ") {
				r.logins.Add(1)
			}
			rule := r.rule.Load()
			if rule == nil || !rule.command.MatchString(line) {
				return line
			}
			tag, _, _ := strings.Cut(line, " ")
			_, _ = fmt.Fprintf(client, "%s %s\r\n", tag, rule.response)
			return ""
		})
		<-done
	})
	return r
}

func copyLines(to, from net.Conn, rewrite func(string) string) {
	defer func() { _ = to.Close() }()
	for lines := bufio.NewReader(from); ; {
		line, readErr := lines.ReadString('\n')
		if _, err := io.WriteString(to, rewrite(line)); err != nil || readErr != nil {
			return
		}
	}
}

func (r *relay) port() string { return r.address[strings.LastIndexByte(r.address, ':')+1:] }

func (r *relay) respond(command, response string) {
	r.rule.Store(&relayRule{regexp.MustCompile(command), response})
}

func (r *relay) stateSize(size int64) { r.size.Store(new(fmt.Sprint("RFC822.SIZE ", size))) }

func (r *relay) throttle(on bool) {
	if r.rule.Store(nil); on {
		r.respond(`UID (FETCH|MOVE) `, fmt.Sprintf(throttled, 500))
	}
}

func (r *relay) rejectLogins(on bool) {
	if r.rule.Store(nil); on {
		r.respond(` (AUTHENTICATE|LOGIN) `, "NO AUTHENTICATE failed.")
	}
}
