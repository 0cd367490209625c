package admin_test

import (
	"net/http"
	"testing"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// A client that keeps sending its revoked token must not block sign-ins from its address.
func TestRevokedTokenDoesNotThrottleItsAddress(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.clock.freeze()
	viewer, local := r.as(t, odb.Viewer), r.with(t, r.local)
	must2(local.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ann", Role: odb.Viewer, Password: "correct horse"})))(t)
	if err := local.Do(t.Context(), accessapi.DeleteToken, wire.ID{ID: must2(viewer.Call(t.Context(), signinapi.GetMe, wire.None{}))(t).Token}); err != nil {
		t.Fatal(err)
	}
	for range 30 {
		if _, err := viewer.Call(t.Context(), signinapi.GetMe, wire.None{}); err == nil {
			t.Fatal("the revoked token works")
		}
	}
	if _, _, got := browser(t, r, "ann", "correct horse"); got.status != http.StatusCreated {
		t.Errorf("the sign-in got %d", got.status)
	}
}
