package tests_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
)

// An HTTP/1 client times out while the node is not yet reading its request, as during a wait for
// the ODB. Applying that request afterwards could overwrite the client's next change.
func TestAbandonedChangeIsNotApplied(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	requests := make([]*partialRequest, 10)
	for i := range requests {
		requests[i] = startApply(t, n, fmt.Sprint("cache-", i))
	}
	<-time.After(300 * time.Millisecond) // the delay is the subject
	for i, r := range requests {
		abandon, want := true, "HTTP/1.1 400"
		if i == 0 {
			abandon, want = false, "HTTP/1.1 200"
		}
		if response, err := r.finish(abandon); !strings.HasPrefix(response, want) {
			t.Errorf("request %d: got %.30q, %v, want %s", i, response, err, want)
		}
	}
	stored, err := n.API.AllDefinitions(t.Context(), definitionapi.ListDefinitionsInput{Kind: "cache"})
	if err != nil || len(stored) != 1 || stored[0].Name != "cache-0" {
		t.Errorf("%d changes were applied (%v), want only that of the waiting client", len(stored), err)
	}
}

// partialRequest is a connection whose request lacks its last byte.
type partialRequest struct {
	net.Conn
	tls  *tls.Conn
	held *bytes.Buffer // if set, collects writes for one TCP segment
}

func (r *partialRequest) Write(p []byte) (int, error) {
	if r.held != nil {
		return r.held.Write(p)
	}
	return r.Conn.Write(p)
}

// startApply starts to create a cache, and returns once the node is reading the request's body.
func startApply(t *testing.T, n *nodetest.Node, name string) *partialRequest {
	t.Helper()
	pem, err := os.ReadFile(n.CA)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "127.0.0.1", MinVersion: tls.VersionTLS13}
	config.RootCAs.AppendCertsFromPEM(pem)
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", strings.TrimPrefix(n.Control, "https://"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	r := &partialRequest{Conn: conn}
	r.tls = tls.Client(r, config)
	_ = conn.SetDeadline(time.Now().Add(testkit.Patience))
	body := fmt.Sprintf(`{"documents":[{"name":"a.yaml","text":"kind: cache\nname: %s\nspec: {}\n"}]`, name)
	_, err = fmt.Fprintf(r.tls, "POST %s/apply HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer %s\r\nConnection: close\r\nExpect: 100-continue\r\n"+
		"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", api.Prefix, n.Token, len(body)+1, body)
	if err == nil {
		_, err = io.ReadFull(r.tls, make([]byte, len("HTTP/1.1 100 Continue\r\n\r\n")))
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// finish sends the last byte, with abandon together with the TLS close alert, and returns the response.
func (r *partialRequest) finish(abandon bool) (string, error) {
	r.held = new(bytes.Buffer)
	_, _ = io.WriteString(r.tls, "}") // a buffer cannot fail
	if abandon {
		_ = r.tls.CloseWrite()
		_ = r.SetWriteDeadline(time.Time{}) // CloseWrite has set it to the present
	}
	if _, err := r.Conn.Write(r.held.Bytes()); err != nil {
		return "", err
	}
	response, err := io.ReadAll(r.tls)
	return string(response), err
}
