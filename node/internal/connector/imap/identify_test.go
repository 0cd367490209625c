package imap_test

import (
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
)

func TestID(t *testing.T) {
	t.Parallel()
	server := testservers.Dovecot(t, nil)
	for name, c := range map[string]struct {
		response string
		required bool
	}{
		"required":  {"* ID (\"name\" \"NetEase\")\r\nTAG OK done", true},
		"rejected":  {"TAG BAD unknown command", false},
		"NIL value": {"* ID (\"name\" NIL)\r\nTAG OK done", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := connectortest.ServeConns(t, nil, func(client net.Conn) {
				upstream, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Address())
				if err != nil {
					return
				}
				identified := false
				done := make(chan struct{})
				go func() {
					defer close(done)
					copyLines(client, upstream, func(line string) string { return line })
				}()
				copyLines(upstream, client, func(line string) string {
					switch tag, command, _ := strings.Cut(line, " "); {
					case strings.HasPrefix(command, `ID ("name" "Signalbox"`):
						identified = true
						_, _ = fmt.Fprint(client, strings.Replace(c.response, "TAG", tag, 1), "\r\n")
					case strings.HasPrefix(command, "SELECT") && c.required && !identified:
						_, _ = fmt.Fprint(client, tag, " NO SELECT Unsafe Login\r\n")
					default:
						return line
					}
					return ""
				})
				<-done
			})
			_, port, _ := net.SplitHostPort(address)
			f := newFixture(t, server, spec{"port": json.Number(port)})
			f.add("INBOX", "a")
			f.open(nil).consume("a")
		})
	}
}
