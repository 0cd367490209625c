package operations_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/nodeapi"
)

func TestConfiguredCertificates(t *testing.T) {
	n := startHealthNode(t, nodetest.Options{})
	use := func(days int) {
		ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Partner", CA: true, Until: time.Now().AddDate(0, 0, days)})
		n.Apply(fmt.Sprintf(`kind: variable
name: ca
spec: {value: %[1]q}
---
kind: security
name: partner
spec: {type: certificate, authority: {var: ca}}
---
kind: security
name: bank
spec: {type: oauth2, token_url: "https://%[3]s/token", client_id: a, client_secret: b, tls: {ca: %[1]q, cert: %[1]q, key: %[2]q}}
`, ca.Cert, ca.PKCS, testkit.Address(t)))
	}
	use(2)
	f := expect(t, n, healthapi.HealthWarning, "certificate security/bank", "certificate security/partner").Findings[0]
	if !strings.Contains(f.Message, "tls.ca") || !strings.Contains(f.Detail, "tls.cert") {
		t.Errorf("got %+v, want both fields", f)
	}
	var got []string
	for _, c := range kittest.Must(join(t, n, "second")[1].API.Call(t.Context(), nodeapi.ListCertificates, wire.None{}))(t).Configured {
		got = append(got, fmt.Sprint(c.Name, " ", c.Field, c.Nodes))
	}
	if want := []string{"bank tls.ca[]", "bank tls.cert[]", "partner authority[]"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	use(100)
	expect(t, n, healthapi.HealthOK)
}

// A restart is planned, but the next stop of the same node is not.
func TestPlannedRestart(t *testing.T) {
	log := &testkit.Buffer{}
	first := startHealthNode(t, nodetest.Options{Supervised: true, Log: log})
	second := join(t, first, "second")[1]
	expect(t, second, healthapi.HealthOK)
	inSync := regexp.MustCompile(`in-sync set of the embedded Redis recorded.*members\W+[\w-]{16,}[ ",]+[\w-]{16,}`) // two node IDs
	testkit.Eventually(t, "the second node can take over Redis", func() bool { return inSync.MatchString(log.String()) })
	if err := errors.Join(first.Restart(), first.Ended(testkit.Patience)); !errors.Is(err, node.ErrRestart) {
		t.Fatal(err)
	}
	down := "node-down node/" + first.Name
	if f := expect(t, second, healthapi.HealthWarning, down).Findings[0]; f.Planned != "restart" || !f.NoAlert {
		t.Errorf("got %+v, want a planned restart", f)
	}
	first = nodetest.Start(t, nodetest.Options{Dir: first.Dir})
	expect(t, second, healthapi.HealthOK)
	stop(t, first)
	if f := expect(t, second, healthapi.HealthWarning, down).Findings[0]; f.Message != "Node "+first.Name+" was shut down and may be restarting." {
		t.Errorf("got %+v, want the grace period of a shutdown", f)
	}
}
