package services_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"signalbox.internal/node/tests/kittest"
)

func TestMCPWithTokens(t *testing.T) {
	t.Parallel()
	const secret, issuer, metadata = "a-secret-of-thirty-two-bytes-or-more", "https://idp.example", "/.well-known/oauth-protected-resource/mcp"
	a := newAgent(t)
	if got := a.Do(http.MethodGet, metadata, ""); got.Status != http.StatusNotFound {
		t.Errorf("metadata without jwt security: got %d %s", got.Status, got.Body)
	}
	a.Apply("{kind: security, name: idp, spec: {type: jwt, algorithms: [HS256], secret: " + secret + ", issuer: '" + issuer + "'}}")
	a.Apply(strings.Replace(toolChannel(orderTools, ""), "ada, bob", "idp", 1))
	kittest.WantText(t, a.Do(http.MethodPost, "/mcp", "{}").Header.Get("WWW-Authenticate"), `resource_metadata="`+a.Traffic+metadata+`"`)
	kittest.WantText(t, a.Do(http.MethodGet, metadata, "").Body, `"resource":"`+a.Traffic+`/mcp"`, `"authorization_servers":["`+issuer+`"]`)

	signer := kittest.Must(jose.NewSigner(jose.SigningKey{Algorithm: jose.HS256, Key: []byte(secret)}, nil))(t)
	as := func(subject, tokenID string) agent {
		claims := jwt.Claims{Issuer: issuer, Subject: subject, ID: tokenID, Expiry: jwt.NewNumericDate(time.Now().Add(time.Hour))}
		return agent{a.shop, kittest.Must(jwt.Signed(signer).Claims(claims).Serialize())(t)}
	}
	first := as("ann", "1").succeeds("orders_pay", refundOf("1", "a"))
	as("ann", "renewed").succeeds("orders_pay", refundOf("1", "a"), first.text)
	a.wantCalls("refund")
	as("ben", "1").succeeds("orders_pay", refundOf("1", "a"))
	a.wantCalls("refund")

	as("", "1").succeeds("orders_status", `{"no":"1"}`)
	as("", "1").fails("orders_pay", refundOf("1", "a"), "tool.caller_unknown")
	as("", "1").fails("workflow_status", runOf("1"), "tool.caller_unknown")
	a.wantCalls("")
}
