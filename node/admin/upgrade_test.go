package admin_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

// upgrades begins whatever it is told.
type upgrades struct {
	upgradeadmin.Node
	last upgradeapi.Upgrade
}

func (u *upgrades) Begin(_ context.Context, in upgradeapi.BeginUpgrade) (upgradeapi.Upgrade, error) {
	u.last = upgradeapi.Upgrade{State: upgradeapi.UpgradeLeaving, File: in.File, From: "1", To: "2"}
	return u.last, nil
}

func (u *upgrades) State() upgradeapi.Upgrade { return u.last }

// Which program a box runs is decided on that box: an administrator elsewhere, whoever it
// is, cannot.
func TestUpgradeIsForTheBox(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const in = `{"file":"/usr/bin/signalbox"}`
	got := r.call(t, http.MethodPost, "/api/v1/upgrade", in)
	if got.status != http.StatusForbidden || !strings.Contains(got.problem(t).Detail, "only from its own host") {
		t.Errorf("an administrator gets %d", got.status)
	}
	got = r.call(t, http.MethodPost, "/api/v1/upgrade", in, "Authorization", "Bearer "+r.local)
	if got.status != http.StatusAccepted {
		t.Errorf("the box gets %d", got.status)
	}
	if now, err := r.with(t, r.local).Call(t.Context(), upgradeapi.GetUpgrade, wire.None{}); err != nil || now.File != "/usr/bin/signalbox" || now.Over() {
		t.Errorf("the state is %+v, %v", now, err)
	}
	if log := r.log.String(); !strings.Contains(log, "the node's program is changed") {
		t.Error("the log does not tell of it")
	}
}
