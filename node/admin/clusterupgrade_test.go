package admin_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

// clusterUpgrades echoes its arguments.
type clusterUpgrades struct{ upgradeadmin.Cluster }

func (clusterUpgrades) Members(context.Context) ([]upgradeapi.UpgradeMember, error) {
	return []upgradeapi.UpgradeMember{{Name: "node-1"}}, nil
}

func (clusterUpgrades) Upload(_ context.Context, binary io.Reader, _ int64, signature string) (base.UpgradeBinary, error) {
	size, err := io.Copy(io.Discard, binary)
	return base.UpgradeBinary{Size: size, Signature: signature}, err
}

func (clusterUpgrades) Begin(_ context.Context, in upgradeapi.BeginClusterUpgrade, by string) (upgradeapi.ClusterUpgrade, error) {
	return upgradeapi.ClusterUpgrade{By: by, TimeoutSeconds: in.TimeoutSeconds}, nil
}

func (clusterUpgrades) State(context.Context) (upgradeapi.ClusterUpgrade, error) {
	return upgradeapi.ClusterUpgrade{}, nil
}

func (u clusterUpgrades) StateWithOutput(ctx context.Context) (upgradeapi.ClusterUpgrade, error) {
	return u.State(ctx)
}

func (clusterUpgrades) Abort(_ context.Context, by string) (upgradeapi.ClusterUpgrade, error) {
	return upgradeapi.ClusterUpgrade{AbortedBy: by}, nil
}

func clusterUpgradeCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(c.Call(ctx, upgradeapi.GetClusterUpgrade, wire.None{}))(t)
	must2(c.Call(ctx, upgradeapi.AbortClusterUpgrade, wire.None{}))(t)
	if members := must2(c.List(ctx, upgradeapi.ListUpgradeMembers, wire.None{}))(t); len(members) != 1 {
		t.Errorf("the members are %+v", members)
	}
	if b := must2(c.UploadBinary(ctx, strings.NewReader("binary"), []byte("two\nlines")))(t); b.Size != 6 || b.Signature != "two\nlines" {
		t.Errorf("the upload arrived as %+v", b)
	}
	_, err := c.UploadBinary(ctx, strings.NewReader("binary"), nil)
	problemOf(t, err, http.StatusBadRequest)
	if u := must2(c.Call(ctx, upgradeapi.BeginClusterUpgradeOp, wire.WithBody(upgradeapi.BeginClusterUpgrade{Binaries: []string{"a"}})))(t); u.TimeoutSeconds != 300 || u.By == "" {
		t.Errorf("the upgrade started as %+v", u)
	}
	for _, in := range []upgradeapi.BeginClusterUpgrade{{}, {Binaries: []string{"a"}, TimeoutSeconds: 9}, {Binaries: []string{"a"}, TimeoutSeconds: 3601}} {
		_, err := c.Call(ctx, upgradeapi.BeginClusterUpgradeOp, wire.WithBody(in))
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
}
