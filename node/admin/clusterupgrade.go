package admin

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// The default and the range of the timeout for a member's step, in seconds.
const (
	defaultUpgradeStep = 300
	minUpgradeStep     = 10
	maxUpgradeStep     = 3600
)

func (a *API) clusterUpgradeRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{method: get, path: "/upgrade/cluster", role: odb.Viewer, id: "getClusterUpgrade", summary: "Get the per-member progress of the latest cluster upgrade.", answer: api.ClusterUpgrade{}, handle: a.getClusterUpgrade},
		{method: get, path: "/upgrade/cluster/members", role: odb.Viewer, id: "listUpgradeMembers", summary: "List the nodes and witnesses with their versions and platforms, and what prevents their remote upgrade.", answer: api.List[api.UpgradeMember]{}, handle: a.listUpgradeMembers},
		{
			method: post, path: "/upgrade/cluster/binaries", effect: mutating, role: odb.Admin, id: "uploadBinary", status: http.StatusCreated, timeout: 2 * time.Hour, limit: api.MaxBinary, takes: "application/octet-stream", answer: api.UpgradeBinary{}, handle: a.uploadBinary,
			summary: "Upload a signed binary of at most 512 MiB for a cluster upgrade. It replaces this node's previous upload for the same platform.",
			headers: []param{{api.SignatureHeader, "string", "content of the binary's .minisig file, in base64", true}},
		},
		{
			method: post, path: "/upgrade/cluster", effect: destructive, role: odb.Admin, id: "beginClusterUpgrade", status: http.StatusAccepted, body: api.BeginClusterUpgrade{}, answer: api.ClusterUpgrade{}, handle: a.beginClusterUpgrade,
			summary: "Upgrade all nodes and witnesses, one at a time, to binaries that were uploaded to this node. If a member does not become healthy, all members roll back. Poll GET /upgrade/cluster for progress.",
		},
		{method: post, path: "/upgrade/cluster/abort", effect: mutating, role: odb.Admin, id: "abortClusterUpgrade", summary: "Abort the cluster upgrade and return all members to their previous binary. Returns a conflict once the upgrade is committed.", answer: api.ClusterUpgrade{}, handle: a.abortClusterUpgrade},
	}
}

// ClusterUpgradeOutput is an optional extension of [ClusterUpgrades].
type ClusterUpgradeOutput interface {
	// StateWithOutput is State with the output of failed binaries. That can contain log lines, so it
	// requires the same role as the log.
	StateWithOutput(ctx context.Context) (api.ClusterUpgrade, error)
}

func (a *API) getClusterUpgrade(c *endpoint.Call) (any, error) {
	if u, ok := a.cfg.ClusterUpgrades.(ClusterUpgradeOutput); ok && c.Caller.Role.Includes(odb.Support) {
		return orError(u.StateWithOutput(c.Context()))
	}
	return orError(a.cfg.ClusterUpgrades.State(c.Context()))
}

func (a *API) listUpgradeMembers(c *endpoint.Call) (any, error) {
	members, err := a.cfg.ClusterUpgrades.Members(c.Context())
	return orError(api.List[api.UpgradeMember]{Items: members}, err)
}

func (a *API) uploadBinary(c *endpoint.Call) (any, error) {
	signature, err := base64.StdEncoding.DecodeString(c.Header.Get(api.SignatureHeader))
	if err != nil || len(signature) == 0 {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the header %s is missing or not base64; only signed binaries are accepted", api.SignatureHeader)
	}
	if c.ContentLength > c.Route.MaxBody {
		return nil, c.TooLarge()
	}
	body := &uploadBody{slowBody{c: c, r: http.MaxBytesReader(c.Writer, c.Body, c.Route.MaxBody)}}
	binary, err := a.cfg.ClusterUpgrades.Upload(c.Context(), body, c.ContentLength, string(signature))
	if err != nil {
		return nil, err
	}
	c.About("binary", binary.SHA256)
	c.Audit("binary uploaded", "sha256", binary.SHA256, "platform", binary.Platform)
	return binary, nil
}

// uploadBody reports read errors as the client's errors.
type uploadBody struct{ slowBody }

// Read implements io.Reader.
func (u *uploadBody) Read(b []byte) (int, error) {
	n, err := u.slowBody.Read(b)
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return n, u.c.TooLarge()
	}
	if errors.Is(err, io.EOF) { // the deadline must not cancel the checks that follow
		_ = http.NewResponseController(u.c.Writer).SetReadDeadline(time.Time{})
	} else if err != nil {
		err = endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the request body is truncated or took too long to arrive")
	}
	return n, err
}

func (a *API) beginClusterUpgrade(c *endpoint.Call) (any, error) {
	in, err := decode[api.BeginClusterUpgrade](c)
	if err != nil {
		return nil, err
	}
	seconds := cmp.Or(in.TimeoutSeconds, defaultUpgradeStep)
	var faults odb.Faults
	if seconds < minUpgradeStep || seconds > maxUpgradeStep {
		faults.Add("/timeout_seconds", "%d is out of range; use %d to %d", seconds, minUpgradeStep, maxUpgradeStep)
	}
	if len(in.Binaries) == 0 {
		faults.Add("/binaries", "is required")
	}
	if err := faults.Err("start upgrade", ""); err != nil {
		return nil, err
	}
	u, err := a.cfg.ClusterUpgrades.Begin(c.Context(), in.Binaries, time.Duration(seconds)*time.Second, c.Caller.Account)
	if err != nil {
		return nil, err
	}
	c.About("upgrade", u.ID)
	c.Audit("cluster upgrade started", "upgrade", u.ID)
	return u, nil
}

func (a *API) abortClusterUpgrade(c *endpoint.Call) (any, error) {
	u, err := a.cfg.ClusterUpgrades.Abort(c.Context(), c.Caller.Account)
	if err != nil {
		return nil, err
	}
	c.About("upgrade", u.ID)
	c.Audit("cluster upgrade aborted", "upgrade", u.ID)
	return u, nil
}
