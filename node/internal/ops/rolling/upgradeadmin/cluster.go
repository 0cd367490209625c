package upgradeadmin

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
)

// The default and the range of the timeout for a member's step, in seconds.
const (
	defaultUpgradeStep = 300
	minUpgradeStep     = 10
	maxUpgradeStep     = 3600
)

// Cluster upgrades all nodes and witnesses to signed binaries.
type Cluster interface {
	// Members lists the nodes and witnesses.
	Members(ctx context.Context) ([]upgradeapi.UpgradeMember, error)
	// Upload verifies and stores a binary. size is negative if it is unknown.
	Upload(ctx context.Context, binary io.Reader, size int64, signature string) (base.UpgradeBinary, error)
	// Begin starts an upgrade to uploaded binaries, which are identified by their SHA-256.
	Begin(ctx context.Context, in upgradeapi.BeginClusterUpgrade, by string) (upgradeapi.ClusterUpgrade, error)
	// State returns the progress of the latest upgrade.
	State(ctx context.Context) (upgradeapi.ClusterUpgrade, error)
	// StateWithOutput is State with the output of failed binaries. That can contain log lines, so it
	// requires the same role as the log.
	StateWithOutput(ctx context.Context) (upgradeapi.ClusterUpgrade, error)
	// Abort starts a rollback. It returns a Conflict if that is not possible.
	Abort(ctx context.Context, by string) (upgradeapi.ClusterUpgrade, error)
}

func (h Handlers) getClusterUpgrade(c *endpoint.Call, _ wire.None) (upgradeapi.ClusterUpgrade, error) {
	if c.Caller.Role.Includes(odb.Support) {
		return h.Cluster.StateWithOutput(c.Context())
	}
	return h.Cluster.State(c.Context())
}

func (h Handlers) listMembers(c *endpoint.Call, _ wire.None) (api.List[upgradeapi.UpgradeMember], error) {
	members, err := h.Cluster.Members(c.Context())
	return api.List[upgradeapi.UpgradeMember]{Items: members}, err
}

func (h Handlers) uploadBinary(c *endpoint.Call, in upgradeapi.UploadBinaryInput) (base.UpgradeBinary, error) {
	signature, err := base64.StdEncoding.DecodeString(in.Signature)
	if err != nil || len(signature) == 0 {
		return base.UpgradeBinary{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the header %s is missing or not base64; only signed binaries are accepted", upgradeapi.SignatureHeader)
	}
	if c.ContentLength > c.Route.MaxBody {
		return base.UpgradeBinary{}, c.TooLarge()
	}
	body := uploadBody{c, c.Upload(in.Body)}
	binary, err := h.Cluster.Upload(c.Context(), body, c.ContentLength, string(signature))
	if err != nil {
		return base.UpgradeBinary{}, err
	}
	c.About("binary", binary.SHA256)
	c.Audit("binary uploaded", "sha256", binary.SHA256, "platform", binary.Platform)
	return binary, nil
}

// uploadBody reports read errors as the client's errors.
type uploadBody struct {
	c    *endpoint.Call
	body io.Reader
}

// Read implements io.Reader.
func (u uploadBody) Read(b []byte) (int, error) {
	n, err := u.body.Read(b)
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

func (h Handlers) beginClusterUpgrade(c *endpoint.Call, in wire.Body[upgradeapi.BeginClusterUpgrade]) (upgradeapi.ClusterUpgrade, error) {
	seconds := cmp.Or(in.Body.TimeoutSeconds, defaultUpgradeStep)
	var faults odb.Faults
	if seconds < minUpgradeStep || seconds > maxUpgradeStep {
		faults.Add("/timeout_seconds", "%d is out of range; use %d to %d", seconds, minUpgradeStep, maxUpgradeStep)
	}
	if len(in.Body.Binaries) == 0 {
		faults.Report("/binaries", invalid.Required.New())
	}
	if err := faults.Err("start upgrade", ""); err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	in.Body.TimeoutSeconds = seconds
	u, err := h.Cluster.Begin(c.Context(), in.Body, c.Caller.Account)
	if err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	c.About("upgrade", u.ID)
	c.Audit("cluster upgrade started", "upgrade", u.ID, "interrupt", u.Interrupt)
	return u, nil
}

func (h Handlers) abortClusterUpgrade(c *endpoint.Call, _ wire.None) (upgradeapi.ClusterUpgrade, error) {
	u, err := h.Cluster.Abort(c.Context(), c.Caller.Account)
	if err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	c.About("upgrade", u.ID)
	c.Audit("cluster upgrade aborted", "upgrade", u.ID)
	return u, nil
}
