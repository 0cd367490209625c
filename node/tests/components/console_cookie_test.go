package components_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// TestTwoClustersOnOneHost: signing in to or out of one cluster does not affect the other.
func TestTwoClustersOnOneHost(t *testing.T) {
	t.Parallel()
	var tabs []*browser
	for range 2 {
		n := nodetest.Start(t, nodetest.Options{})
		if _, err := n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ann", Role: odb.Viewer, Password: secret})); err != nil {
			t.Fatal(err)
		}
		b := newBrowser(t, n)
		tabs = append(tabs, b)
		b.http.Jar = tabs[0].http.Jar // like a browser, the jar ignores ports
		if res := b.ask("POST", "/api/clusters/"+b.one().ID+"/sign-in", `{"account":"ann","password":"`+secret+`"}`); res.status != http.StatusOK {
			t.Fatalf("sign in: %d %s", res.status, res.body)
		}
	}
	first, second := tabs[0], tabs[1]
	if first.one().SignedInAs != "ann" || second.one().SignedInAs != "ann" {
		t.Fatal("the second sign-in ended the first session")
	}
	second.ask("POST", "/api/clusters/"+second.one().ID+"/sign-out", "{}")
	if first.one().SignedInAs != "ann" || second.one().SignedInAs != "" {
		t.Error("signing out did not end exactly its own session")
	}
}
