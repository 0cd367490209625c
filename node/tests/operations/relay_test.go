//go:build unix

package operations_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
)

// connect returns a client of url whose TCP connections come from the address source.
func connect(t *testing.T, url, caFile, token, source string) *client.Client {
	t.Helper()
	ca, err := os.ReadFile(caFile)
	if err != nil {
		t.Fatal(err)
	}
	cfg := client.Config{URLs: []string{url}, Token: token, CAs: x509.NewCertPool(), AnyHost: true}
	cfg.CAs.AppendCertsFromPEM(ca)
	if source != "" {
		dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
		cfg.HTTP = &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: &tls.Config{RootCAs: cfg.CAs}}}
	}
	c, err := client.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// awaitFinding waits until the tunnel's finding contains text, or for "" until there is none.
func awaitFinding(t *testing.T, c *client.Client, text string) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		status, err := c.Call(t.Context(), statusapi.GetStatus, wire.None{})
		got := ""
		for _, f := range status.Health.Findings {
			if f.Kind == "tunnel" {
				got += f.Detail
			}
		}
		if err == nil && (!strings.Contains(got, text) || text == "" && got != "") {
			return fmt.Errorf("the finding is %q, want %q", got, text)
		}
		return err
	})
}

func awaitReachable(t *testing.T, c *client.Client) {
	t.Helper()
	nodetest.Eventually(t, func() error { _, err := c.Call(t.Context(), signinapi.GetMe, wire.None{}); return err })
}

func TestTunnel(t *testing.T) {
	relay := testservers.OpenSSHRelay(t)
	n := nodetest.Start(t, nodetest.Options{})
	ctx := t.Context()
	jump := connect(t, relay.SSHURL(t), n.CA, n.Token, "")
	if _, err := jump.Call(ctx, signinapi.GetMe, wire.None{}); err == nil || !strings.Contains(err.Error(), "no node holds its port") || !strings.Contains(err.Error(), "ssh://") {
		t.Errorf("without a tunnel, got %v, want the address and the reason", err)
	}

	for want, change := range map[string][2]string{
		"the server presents " + relay.Fingerprints["ed25519"]: {relay.Fingerprints["ecdsa"], "SHA256:" + strings.Repeat("A", 43)},
		"authorized_keys has the key":                          {fmt.Sprintf("username: %q", relay.User), "username: unknown-site"},
		"loopback":                                             {"[127.0.0.1/32]", "[]"},
	} {
		n.Apply(strings.Replace(relay.Tunnel(), change[0], change[1], 1))
		awaitFinding(t, n.API, want)
	}
	n.Apply(relay.Tunnel())
	awaitReachable(t, jump)
	awaitFinding(t, jump, "")

	const passphrase = "a passphrase for the relay"
	var file bytes.Buffer
	if _, err := jump.Backup(ctx, passphrase, &file); err != nil {
		t.Fatal(err)
	}
	if _, err := jump.InspectBackup(ctx, passphrase, &file); err != nil {
		t.Error(err)
	}

	if ln, err := net.Listen("tcp", "127.0.0.2:0"); err == nil { // macOS has only one loopback address
		_ = ln.Close()
		throttled := func(c *client.Client) bool {
			_, err := c.Call(ctx, signinapi.SignInOp, wire.WithBody(signinapi.SignIn{Bearer: "wrong"}))
			return err != nil && strings.Contains(err.Error(), "too many")
		}
		guesser := connect(t, relay.DirectURL(), n.CA, "", "127.0.0.2")
		testkit.Eventually(t, "the guessing client is throttled", func() bool { return throttled(guesser) })
		if throttled(connect(t, relay.DirectURL(), n.CA, "", "127.0.0.3")) {
			t.Error("another client of the relay is throttled too")
		}
	}

	relay.Stop()
	awaitFinding(t, n.API, "the relay "+relay.Address())
	relay.Start()
	awaitReachable(t, jump)

	tunnel, err := jump.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "tunnel", Name: "office"})
	if err == nil {
		_, err = jump.DeleteDefinition(ctx, tunnel, "")
	}
	if err != nil {
		t.Fatalf("delete the tunnel through itself: %v", err)
	}
	testkit.Eventually(t, "the relay's port is closed", func() bool {
		conn, err := net.Dial("tcp", strings.TrimPrefix(relay.DirectURL(), "https://"))
		if err == nil {
			_ = conn.Close()
		}
		return err != nil
	})
}
