//go:build unix

package ldap_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func TestFrozenServer(t *testing.T) {
	t.Parallel()
	s := testservers.Slapd(t, "", users(1))
	query := args(`"filter":"(uid=u0)"`)
	for _, mode := range []string{"none", "starttls"} {
		b := open(t, s.Port, reader+base+`,"timeout":"500ms","tls":{"mode":"`+mode+`","ca":`+connectortest.Quote(s.CA)+`}`)
		works := func() bool {
			_, err := b.Do(t.Context(), "ldap.search", query)
			return err == nil
		}
		testkit.Eventually(t, "a search succeeds", works)
		s.Freeze()
		testkit.Eventually(t, "a search fails", func() bool { return !works() }) // on the pooled connection
		b.Refused("ldap.search", query, service.CodeOutgoing, "did not respond") // while connecting
		b.Becomes("d", outgoing.Down)
		s.Thaw()
		testkit.Eventually(t, "a search succeeds again", works)
	}
}
