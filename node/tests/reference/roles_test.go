package reference

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// TestEveryRouteChecksItsRole calls each route of a real node without a token and with every lower
// role. A new operation is included without an edit here.
func TestEveryRouteChecksItsRole(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	var doc struct {
		Paths map[string]map[string]struct {
			OperationID string
			Role        odb.Role `json:"x-role"`
		}
	}
	kittest.Check(t, json.Unmarshal(kittest.Must(n.API.Fetch(t.Context(), statusapi.OpenAPI, wire.None{}))(t), &doc))
	tokens := map[odb.Role]string{}
	for _, role := range []odb.Role{odb.Viewer, odb.Support, odb.Operator, odb.Developer} {
		account := "a-" + string(role)
		kittest.Must(n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: account, Role: role})))(t)
		tokens[role] = kittest.Must(n.API.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: account, NoExpiry: true})))(t).Secret
	}
	status := controlPort(t, n)
	open := []string{"claim", "commitToJoin", "finishOIDC", "health", "join", "joinAsWitness", "listIdentityProviders", "renewSignIn", "signIn", "startOIDC"}
	ownAccount := []string{"signOut", "changePassword", "startEnrollment", "enableSecondFactor", "disableSecondFactor"}
	// It only parses the certificates in its body, which a viewer can read in their definitions.
	const describeCertificates = "describeCertificates"
	for pattern, operations := range doc.Paths {
		path := strings.NewReplacer("{", "", "}", "").Replace(pattern)
		for method, op := range operations {
			if slices.Contains(open, op.OperationID) {
				continue
			}
			reads := method == "get" || op.OperationID == describeCertificates
			if !reads && !op.Role.Includes(odb.Operator) && !slices.Contains(ownAccount, op.OperationID) {
				t.Errorf("%s is a %s, but requires only the role %q", op.OperationID, method, op.Role)
			}
			if got := status(method, path, ""); got != http.StatusUnauthorized {
				t.Errorf("%s without a token: got %d, want 401", op.OperationID, got)
			}
			for role, token := range tokens {
				if role.Includes(op.Role) {
					continue
				}
				if got := status(method, path, token); got != http.StatusForbidden {
					t.Errorf("%s as %s: got %d, want 403", op.OperationID, role, got)
				}
			}
		}
	}
}

// controlPort returns a function that sends a request without a body and returns its status.
func controlPort(t *testing.T, n *nodetest.Node) func(method, path, token string) int {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(kittest.Read(t, n.CA)))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	t.Cleanup(transport.CloseIdleConnections)
	return func(method, path, token string) int {
		req := kittest.Must(http.NewRequestWithContext(t.Context(), strings.ToUpper(method), n.Control+path, nil))(t)
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
		}
		resp, err := transport.RoundTrip(req)
		kittest.Check(t, err)
		defer resp.Body.Close()
		return resp.StatusCode
	}
}
