package http_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func ntlmBox(t *testing.T, url, credentials, extra string) *box {
	t.Helper()
	b := newBox(t)
	b.Vault["ntlm:windows"] = credentials
	b.Put(connectortest.Specs{
		"crm":              connectortest.HTTPSpec(url, `,"security":"windows"`+extra),
		"security/windows": `{"type":"ntlm","username":"ann","password":{"ref":"env:P"}}`,
	})
	return b
}

// ntlmServer follows the handshake per connection, and accepts the user ann with any password.
// TestNTLMWithApache checks the cryptography.
type ntlmServer struct {
	state            sync.Map // by client address: "challenged" or "authenticated"
	logins, requests atomic.Int32
	closed           atomic.Bool // a handshake for /close-once was interrupted
}

func (s *ntlmServer) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	message, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(r.Header.Get("Authorization"), "NTLM "))
	state, _ := s.state.Load(r.RemoteAddr)
	w.Header()["Www-Authenticate"] = []string{"Negotiate", `Basic realm="a", NTLM`}
	switch {
	case len(message) > 8 && message[8] == 1:
		s.state.Store(r.RemoteAddr, "challenged")
		challenge := "NTLMSSP\x00\x02\x00\x00\x00" + strings.Repeat("\x00", 8) + "\x01\x02\x00\x00" + "12345678" + strings.Repeat("\x00", 16)
		switch r.URL.Path {
		case "/close":
			w.Header().Set("Connection", "close")
		case "/close-once":
			if !s.closed.Swap(true) {
				w.Header().Set("Connection", "close")
			}
		case "/garbage":
			challenge = "NTLMSSP"
		case "/kerberos":
			challenge = ""
		}
		w.Header().Set("Www-Authenticate", "NTLM "+base64.StdEncoding.EncodeToString([]byte(challenge)))
		state = nil
	case len(message) > 8 && state == "challenged":
		if s.logins.Add(1); bytes.Contains(message, []byte("a\x00n\x00n\x00")) {
			state = "authenticated"
			s.state.Store(r.RemoteAddr, state)
		}
	}
	if state != "authenticated" || r.URL.Path == "/denied" {
		http.Error(w, "log in", http.StatusUnauthorized)
		return
	}
	s.requests.Add(1)
	fmt.Fprint(w, "received ", len(body))
}

func TestNTLMIsBoundToConnections(t *testing.T) {
	t.Parallel()
	s := &ntlmServer{}
	b := ntlmBox(t, connectortest.Peer(t, s.serve).URL, `ACME\ann:secret`, "")
	b.wantOutcome(`,"path":"/close-once","text":"x"`, `"received 1"`)
	const callers, each = 8, 10
	var calls sync.WaitGroup
	for i := range callers {
		calls.Go(func() {
			for range each {
				if got := b.outcome(`,"text":"` + strings.Repeat("x", i*20_000) + `"`); !strings.Contains(got, fmt.Sprintf(`"received %d"`, i*20_000)) {
					t.Errorf("got %s", got)
				}
			}
		})
	}
	calls.Wait()
	// On a busy machine, net/http discards some connections, so there can be more logins than callers.
	if logins, requests := s.logins.Load(), s.requests.Load(); logins > requests/2 || requests != 1+callers*each {
		t.Errorf("%d logins and %d requests, want %d requests that mostly reuse a login", logins, requests, 1+callers*each)
	}
	if got := b.outcome(`,"path":"/denied"`); !strings.Contains(got, `"status":401`) {
		t.Errorf("a resource that the user may not access: %s", got)
	}
	if got := b.outcome(""); !strings.Contains(got, `"status":200`) {
		t.Errorf("after that: %s", got)
	}
}

func TestNTLMFailures(t *testing.T) {
	t.Parallel()
	s := &ntlmServer{}
	b := ntlmBox(t, connectortest.Peer(t, s.serve).URL, "bob:secret", `,"breaker":{"failures":0}`)
	for path, want := range map[string]string{"/close": "must keep connections alive", "/garbage": "challenge is unusable", "/kerberos": "only Kerberos"} {
		b.Refused("http.request", `{"connection":"crm","method":"POST","path":"`+path+`"}`, service.CodeOutgoing, want)
	}
	b.Refused("http.request", `{"connection":"crm"}`, service.CodeOutgoing, "rejected the NTLM login")
	b.Refused("soap.call", `{"connection":"crm","xml":"<a/>"}`, service.CodeOutgoing, "the next login is delayed")
	if n := s.logins.Load(); n != 1 {
		t.Errorf("the server saw %d logins, want 1: more can lock the account", n)
	}
}
