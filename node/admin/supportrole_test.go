package admin_test

import (
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func TestSupportReadsContentOnlyIfAllowed(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	support := r.as(t, odb.Support)
	found := func(q messageapi.MessageQuery) int {
		return len(must2(support.Call(t.Context(), messageapi.ListMessages, q))(t).Items)
	}
	if found(messageapi.MessageQuery{CID: "cid-known"}) != 1 || found(messageapi.MessageQuery{Search: "name=Ada"}) != 0 {
		t.Error("by default, support must find a message by its correlation ID but not by its content")
	}
	_, err := support.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"})
	problemOf(t, err, http.StatusForbidden)

	create(t, r.as(t, odb.Admin), "monitoring", "main", `{"messages":{"read_role":"support"}}`)
	must2(support.Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"}))(t)
	if found(messageapi.MessageQuery{Search: "name=Ada"}) != 1 {
		t.Error("with read_role=support, the message is not found by its content")
	}
	_, err = r.as(t, odb.Viewer).Call(t.Context(), messageapi.GetMessageContent, wire.ID{ID: "known"})
	problemOf(t, err, http.StatusForbidden)
}

// Viewer and support have the same Level, which must not make them interchangeable.
func TestTokenHasTheLowerOfViewerAndSupport(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	admin := r.as(t, odb.Admin)
	_, err := admin.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "viewer", Role: odb.Support, NoExpiry: true}))
	problemOf(t, err, http.StatusUnprocessableEntity)
	_, hash := security.NewToken()
	if err := r.store.CreateToken(t.Context(), odb.Token{ID: odb.NewID(), Account: "viewer", Role: odb.Support, Hash: hash}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("storing a support token for a viewer returned %v", err)
	}
	if me := must2(r.with(t, r.mint(t, "support", odb.Viewer, time.Time{})).Call(t.Context(), signinapi.GetMe, wire.None{}))(t); me.Role != odb.Viewer {
		t.Errorf("a viewer token of a support account has the role %s", me.Role)
	}
	must2(admin.Call(t.Context(), accessapi.UpdateAccountOp, wire.WithNameAndBody("support", accessapi.UpdateAccount{Role: odb.Viewer})))(t)
	if me := must2(r.as(t, odb.Support).Call(t.Context(), signinapi.GetMe, wire.None{}))(t); me.Role != odb.Viewer {
		t.Errorf("the token of a demoted account has the role %s", me.Role)
	}
}
