package tests_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

// A definition has the traffic port speak HTTPS, beside HTTP, and a channel can demand a
// client's certificate: without a restart.
func TestHTTPS(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true})
	box, acme := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}}), testkit.Issue(t, ca, testkit.Wanted{Subject: "acme"})
	n := nodetest.Start(t, nodetest.Options{})
	text := func(s string) string {
		quoted, _ := json.Marshal(s)
		return string(quoted)
	}
	n.Apply(`kind: certificate
name: box
spec: {certificate: ` + text(box.PKCS+box.Cert) + `}
---
kind: security
name: partners
spec: {type: certificate, authority: ` + text(ca.Cert) + `}
---
kind: channel
name: echo
spec: {path: /echo, service: signalbox.echo, security: [partners]}
`)
	pool := x509.NewCertPool()
	pool.AddCert(ca.Leaf)
	ask := func(shown ...tls.Certificate) int {
		t.Helper()
		client := &http.Client{Transport: &http.Transport{
			DisableKeepAlives: true, ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: pool, Certificates: shown, MinVersion: tls.VersionTLS13},
		}}
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, strings.Replace(n.Traffic, "http:", "https:", 1)+"/echo", nil)
		if err != nil {
			t.Fatal(err)
		}
		res, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = res.Body.Close() }()
		_, _ = io.Copy(io.Discard, res.Body)
		return res.StatusCode
	}
	if got := ask(tls.Certificate{Certificate: [][]byte{acme.Leaf.Raw}, PrivateKey: acme.Key}); got != http.StatusOK {
		t.Errorf("with the certificate it answers %d", got)
	}
	if got := ask(); got != http.StatusUnauthorized {
		t.Errorf("without a certificate it answers %d", got)
	}
	if a := n.Do(http.MethodGet, "/signalbox/ping", ""); a.Status != http.StatusOK {
		t.Errorf("plain HTTP is answered with %d %s", a.Status, a.Body)
	}
	all, err := n.API.Call(t.Context(), nodeapi.ListCertificates, wire.None{})
	if err != nil || len(all.Nodes) != 1 || len(all.Nodes[0].Serves) != 1 || all.Nodes[0].Serves[0].Source != "certificate/box" {
		t.Errorf("it tells %+v, %v", all.Nodes, err)
	}
}
