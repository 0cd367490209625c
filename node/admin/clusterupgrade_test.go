package admin_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
)

// clusterUpgrades echoes its arguments.
type clusterUpgrades struct{ upgradeadmin.Cluster }

func (clusterUpgrades) Members(context.Context) ([]client.UpgradeMember, error) {
	return []client.UpgradeMember{{Name: "node-1"}}, nil
}

func (clusterUpgrades) Upload(_ context.Context, binary io.Reader, _ int64, signature string) (client.UpgradeBinary, error) {
	size, err := io.Copy(io.Discard, binary)
	return client.UpgradeBinary{Size: size, Signature: signature}, err
}

func (clusterUpgrades) Begin(_ context.Context, in client.BeginClusterUpgrade, by string) (client.ClusterUpgrade, error) {
	return client.ClusterUpgrade{By: by, TimeoutSeconds: in.TimeoutSeconds}, nil
}

func (clusterUpgrades) State(context.Context) (client.ClusterUpgrade, error) {
	return client.ClusterUpgrade{}, nil
}

func (u clusterUpgrades) StateWithOutput(ctx context.Context) (client.ClusterUpgrade, error) {
	return u.State(ctx)
}

func (clusterUpgrades) Abort(_ context.Context, by string) (client.ClusterUpgrade, error) {
	return client.ClusterUpgrade{AbortedBy: by}, nil
}

func clusterUpgradeCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	must2(c.ClusterUpgrade(ctx))(t)
	must2(c.AbortClusterUpgrade(ctx))(t)
	if members := must2(c.UpgradeMembers(ctx))(t); len(members) != 1 {
		t.Errorf("the members are %+v", members)
	}
	if b := must2(c.UploadBinary(ctx, strings.NewReader("binary"), []byte("two\nlines")))(t); b.Size != 6 || b.Signature != "two\nlines" {
		t.Errorf("the upload arrived as %+v", b)
	}
	_, err := c.UploadBinary(ctx, strings.NewReader("binary"), nil)
	problemOf(t, err, http.StatusBadRequest)
	if u := must2(c.BeginClusterUpgrade(ctx, client.BeginClusterUpgrade{Binaries: []string{"a"}}))(t); u.TimeoutSeconds != 300 || u.By == "" {
		t.Errorf("the upgrade started as %+v", u)
	}
	for _, in := range []client.BeginClusterUpgrade{{}, {Binaries: []string{"a"}, TimeoutSeconds: 9}, {Binaries: []string{"a"}, TimeoutSeconds: 3601}} {
		_, err := c.BeginClusterUpgrade(ctx, in)
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
}
