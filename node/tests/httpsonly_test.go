package tests_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// servesOver reports whether the traffic port responds to a ping with a scheme.
func servesOver(n *nodetest.Node, scheme string) bool {
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	res, err := (&http.Client{Transport: transport}).Get(strings.Replace(n.Traffic, "http", scheme, 1) + "/signalbox/ping")
	if err != nil {
		return false
	}
	defer res.Body.Close()
	return res.StatusCode == http.StatusOK
}

func TestUnusableCertificateNeverReopensPlainHTTP(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	hosts := []string{"127.0.0.1"}
	old, next := testkit.Issue(t, nil, testkit.Wanted{Hosts: hosts, Until: time.Now().Add(72 * time.Hour)}), testkit.Issue(t, nil, testkit.Wanted{Hosts: hosts})
	keyFile := filepath.Join(t.TempDir(), "shop.key")
	writeAtomically(t, keyFile, old.PKCS)
	settings := map[string]string{"network": "bench", "odb": "replicated"}
	n := nodetest.Start(t, nodetest.Options{Settings: settings})
	setCertificate := func(cert string) {
		n.Apply(fmt.Sprintf("{kind: certificate, name: shop, spec: {certificate: %q, key: {ref: %q}}}", cert, "file:"+keyFile))
	}
	expect := func(when string, n *nodetest.Node, https bool) {
		t.Helper()
		if plain, secure := servesOver(n, "http"), servesOver(n, "https"); plain || secure != https {
			t.Fatalf("%s: HTTP works: %t, HTTPS: %t; want false and %t", when, plain, secure, https)
		}
	}
	awaitAlerts := func(want ...string) {
		t.Helper()
		testkit.Succeeds(t, func() error {
			alerts, err := n.API.Call(t.Context(), alertapi.ListAlerts, wire.None{})
			var got []string
			for _, a := range alerts.Items {
				if a.Object == "certificate/shop" {
					got = append(got, strings.TrimSpace(a.Condition+" "+a.Severity+" "+a.Unchecked))
				}
			}
			slices.Sort(got)
			if err == nil && !slices.Equal(got, want) {
				err = fmt.Errorf("got the alerts %q, want %q", got, want)
			}
			return err
		})
	}
	const expiry, unusable = healthapi.ConditionCertificate + " warning", healthapi.ConditionInactive + " critical"
	setCertificate(old.Cert)
	n.Apply(`
- {kind: balancer, name: main, spec: {https_only: true}}
- {kind: alert, name: inactive, spec: {condition: inactive, severity: warning, for: 0s}}`)
	awaitAlerts(expiry)

	setCertificate(next.Cert)
	expect("with the previous certificate", n, true)
	awaitAlerts(expiry, unusable)

	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir, Settings: settings})
	expect("after a restart", n, false)
	joined := nodetest.Join(t, "second", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	expect("on a new node", joined, false)
	kittest.AwaitMembers(t, n, joined)
	awaitAlerts(expiry+" certificate/shop is not active", unusable)

	writeAtomically(t, keyFile, next.PKCS)
	testkit.Eventually(t, "both nodes serve HTTPS", func() bool { return servesOver(n, "https") && servesOver(joined, "https") })
	expect("after the repair", n, true)
	testkit.Eventually(t, "the certificate has no findings", func() bool { // its alerts resolve later
		return !slices.ContainsFunc(status(t, n).Health.Findings, func(f healthapi.Finding) bool { return f.Kind == "certificate" })
	})
}

func TestHTTPSOnlyOnTheLastGoodConfiguration(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	o, database, _ := sqliteNode(t)
	n, shop := nodetest.Start(t, o), testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	n.Apply(fmt.Sprintf(`
- {kind: certificate, name: shop, spec: {certificate: %q, key: {ref: "env:UNSET"}}}
- {kind: balancer, name: main, spec: {https_only: true}}`, shop.Cert))
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	mustRename(t, database, database+".away")
	n = nodetest.Start(t, o)
	odbState(t, n, "behind")
	if servesOver(n, "http") {
		t.Error("the node serves plain HTTP")
	}
}

// A draining node forwards what it accepts to the others.
func TestPlainHTTPIsNotForwardedToANodeWithACertificate(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	shop := testkit.Issue(t, nil, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	n := nodetest.Start(t, nodetest.Options{
		Settings:  map[string]string{"network": "bench", "odb": "replicated"},
		LookupEnv: func(name string) (string, bool) { return shop.PKCS, name == "SHOP_KEY" },
	})
	n.Apply(fmt.Sprintf(`
- {kind: certificate, name: shop, spec: {certificate: %q, key: {ref: "env:SHOP_KEY"}}}
- {kind: balancer, name: main, spec: {https_only: true}}`, shop.Cert))
	keyless := nodetest.Join(t, "keyless", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, n, keyless)
	if _, err := keyless.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("keyless", nodeapi.SetRotation{Rotation: odb.Draining})); err != nil {
		t.Fatal(err)
	}
	if plain, secure := servesOver(keyless, "http"), servesOver(n, "https"); plain || !secure {
		t.Errorf("HTTP works on the node without the key: %t, HTTPS on the other: %t; want false and true", plain, secure)
	}
}
