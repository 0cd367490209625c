package ldap_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	const settings = plain + admin + `,"ldap":{"base_dn":"dc=example,dc=com","max_result":"8MiB"}`
	payload := strings.Repeat("x", connectortest.SlowPayload)
	server := testservers.Slapd(t, "", users(1))
	change := `"changes":[{"op":"add","attribute":"description","values":["` + payload + `"]}]`
	open(t, server.Port, settings).Must("ldap.modify", args(`"dn":"uid=u0,`+people+`",`+change))
	connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
		t.Helper()
		b := open(t, link.Port(t, server.Address()), settings+`,"timeout":"`+connectortest.SlowTimeout+`"`)
		result, err := b.Do(ctx, "ldap.search", args(`"filter":"(uid=u0)","attributes":["description"]`))
		if err == nil && !strings.Contains(result, payload) {
			t.Errorf("the entry is incomplete: %.100s", result)
		}
		return err
	})
}
