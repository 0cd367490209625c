package admin_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/odb"
)

// A client that keeps sending its revoked token must not block sign-ins from its address.
func TestRevokedTokenDoesNotThrottleItsAddress(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.clock.freeze()
	viewer, local := r.as(t, odb.Viewer), r.with(t, r.local)
	must2(local.CreateAccount(t.Context(), client.CreateAccount{Name: "ann", Role: odb.Viewer, Password: "correct horse"}))(t)
	if err := local.DeleteToken(t.Context(), must2(viewer.Me(t.Context()))(t).Token); err != nil {
		t.Fatal(err)
	}
	for range 30 {
		if _, err := viewer.Me(t.Context()); err == nil {
			t.Fatal("the revoked token works")
		}
	}
	if _, _, got := browser(t, r, "ann", "correct horse"); got.status != http.StatusCreated {
		t.Errorf("the sign-in got %d", got.status)
	}
}
