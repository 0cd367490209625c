package command

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
)

// A cluster's CA identifies a node at any address. Any other CA also certifies other servers, so the
// name must match.
func TestCAAtForwardedAddress(t *testing.T) {
	own := testkit.Issue(t, nil, testkit.Wanted{Subject: clusterCAPrefix + "plant", CA: true})
	other := testkit.Issue(t, nil, testkit.Wanted{Subject: clusterCAPrefix + "plant", CA: true})
	company := testkit.Issue(t, nil, testkit.Wanted{Subject: "Company CA", CA: true})
	for name, tc := range map[string]struct {
		issuer        *testkit.Issued
		trusted, want string
	}{
		"the cluster":     {own, own.Cert, ""},
		"another cluster": {other, own.Cert, "unknown authority"},
		"another CA":      {company, company.Cert, "127.0.0.1"},
		"a bundle":        {company, own.Cert + company.Cert, "127.0.0.1"},
	} {
		leaf := testkit.Issue(t, tc.issuer, testkit.Wanted{Subject: "node", Hosts: []string{"node-1.example"}})
		pair, err := tls.X509KeyPair([]byte(leaf.Cert), []byte(leaf.PKCS))
		if err != nil {
			t.Fatal(err)
		}
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, `{"ready":true}`)
		}))
		server.TLS, server.Config.ErrorLog = &tls.Config{Certificates: []tls.Certificate{pair}}, slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
		server.StartTLS()
		t.Cleanup(server.Close)
		a := NewApp(Env{LookupEnv: func(string) (string, bool) { return "", false }})
		a.Flags = globalFlags{URLs: []string{server.URL}, CA: filepath.Join(t.TempDir(), "ca.crt")}
		if err := os.WriteFile(a.Flags.CA, []byte(tc.trusted), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := a.Connect()
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Health(t.Context())
		c.Close()
		_, reason, _ := strings.Cut(errorText(err), "x509:")
		if (err == nil) != (tc.want == "") || !strings.Contains(reason, tc.want) {
			t.Errorf("%s: got %v, want a certificate error with %q", name, err, tc.want)
		}
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestClusterCAIsRecognized(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "keys")
	if err := os.Mkdir(keys, 0o700); err != nil {
		t.Fatal(err)
	}
	authority, err := cluster.OpenAuthority(keys, "plant")
	if err != nil {
		t.Fatal(err)
	}
	if _, ofCluster, err := readCA(authority.CertPath()); err != nil || !ofCluster {
		t.Errorf("readCA = %t, %v, want true", ofCluster, err)
	}
}
