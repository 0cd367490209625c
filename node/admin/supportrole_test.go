package admin_test

import (
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

func TestSupportReadsContentOnlyIfAllowed(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	support := r.as(t, odb.Support)
	found := func(q client.MessageQuery) int { return len(must2(support.Messages(t.Context(), q))(t).Items) }
	if found(client.MessageQuery{CID: "cid-known"}) != 1 || found(client.MessageQuery{Search: "name=Ada"}) != 0 {
		t.Error("by default, support must find a message by its correlation ID but not by its content")
	}
	_, err := support.MessageContent(t.Context(), "known")
	problemOf(t, err, http.StatusForbidden)

	create(t, r.as(t, odb.Admin), "monitoring", "main", `{"messages":{"read_role":"support"}}`)
	must2(support.MessageContent(t.Context(), "known"))(t)
	if found(client.MessageQuery{Search: "name=Ada"}) != 1 {
		t.Error("with read_role=support, the message is not found by its content")
	}
	_, err = r.as(t, odb.Viewer).MessageContent(t.Context(), "known")
	problemOf(t, err, http.StatusForbidden)
}

// Viewer and support have the same Level, which must not make them interchangeable.
func TestTokenHasTheLowerOfViewerAndSupport(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := newRig(t)
	admin := r.as(t, odb.Admin)
	_, err := admin.CreateToken(t.Context(), client.CreateToken{Account: "viewer", Role: odb.Support, NoExpiry: true})
	problemOf(t, err, http.StatusUnprocessableEntity)
	_, hash := security.NewToken()
	if err := r.store.CreateToken(t.Context(), odb.Token{ID: odb.NewID(), Account: "viewer", Role: odb.Support, Hash: hash}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("storing a support token for a viewer returned %v", err)
	}
	if me := must2(r.with(t, r.mint(t, "support", odb.Viewer, time.Time{})).Me(t.Context()))(t); me.Role != odb.Viewer {
		t.Errorf("a viewer token of a support account has the role %s", me.Role)
	}
	must2(admin.UpdateAccount(t.Context(), "support", client.UpdateAccount{Role: odb.Viewer}))(t)
	if me := must2(r.as(t, odb.Support).Me(t.Context()))(t); me.Role != odb.Viewer {
		t.Errorf("the token of a demoted account has the role %s", me.Role)
	}
}
