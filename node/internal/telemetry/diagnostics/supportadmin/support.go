// Package supportadmin handles the admin operations for support bundles, node settings and profiles.
package supportadmin

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/clusterview/statusadmin"
	"signalbox.internal/node/internal/telemetry/logstore/logadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/supportapi"
)

// The default and the maximum duration of a CPU profile, in seconds.
const (
	defaultProfileSeconds = 10
	maxProfileSeconds     = 60
)

// Diagnosis inspects the nodes' processes.
type Diagnosis interface {
	// CollectReports requests one report from all nodes: system, metrics or goroutines.
	CollectReports(ctx context.Context, what string) []supportapi.NodeText
	// Profile returns a profile of a node. A CPU profile runs for d.
	Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error)
}

// Cluster lists the nodes and returns their own reports.
type Cluster interface {
	Nodes(ctx context.Context) []nodeapi.Node
	Node(ctx context.Context, name string) (nodeapi.NodeDetail, error)
}

// Messages is the message log of all nodes.
type Messages interface {
	List(ctx context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Diagnosis Diagnosis
	Cluster   Cluster
	Status    statusadmin.Handlers
	Logs      logadmin.Logs
	Messages  Messages
	// Settings returns the settings that a node was started with.
	Settings func(ctx context.Context, node string) ([]supportapi.NodeSetting, error)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(supportapi.ListSupportParts, h.listParts),
		endpoint.Handle(supportapi.Support, h.download),
		endpoint.Handle(supportapi.ListNodeSettings, h.listSettings),
		endpoint.Handle(supportapi.Profile, h.profile),
	}
}

func (h Handlers) listSettings(c *endpoint.Call, in wire.Name) (api.List[supportapi.NodeSetting], error) {
	settings, err := h.Settings(c.Context(), in.Name)
	return api.List[supportapi.NodeSetting]{Items: settings}, err
}

func (h Handlers) listParts(*endpoint.Call, wire.None) (api.List[supportapi.SupportPart], error) {
	out := api.List[supportapi.SupportPart]{}
	for _, p := range h.bundle() {
		out.Items = append(out.Items, p.SupportPart)
	}
	return out, nil
}

// download returns the bundle. The node stores none of it.
func (h Handlers) download(c *endpoint.Call, in supportapi.BundleInput) (wire.Raw, error) {
	parts := h.bundle()
	for _, name := range in.Without {
		i := slices.IndexFunc(parts, func(p bundled) bool { return p.Name == name })
		if i < 0 {
			return wire.Raw{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "unknown or duplicate support bundle part %.50q; GET %s/support/parts lists the parts", name, api.Prefix)
		}
		parts = slices.Delete(parts, i, i+1)
	}
	archive, err := h.zipped(c, parts)
	return wire.Raw{ContentType: "application/zip", Body: archive}, err
}

func (h Handlers) profile(c *endpoint.Call, in supportapi.ProfileInput) (wire.Raw, error) {
	seconds := cmp.Or(in.Seconds, defaultProfileSeconds)
	if seconds > maxProfileSeconds {
		return wire.Raw{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "seconds %d exceeds the maximum of %d", seconds, maxProfileSeconds)
	}
	kind := cmp.Or(in.Kind, "cpu")
	if !slices.Contains([]string{"cpu", "heap", "allocs", "goroutine"}, kind) {
		return wire.Raw{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter kind %.50q; expected cpu, heap, allocs or goroutine", kind)
	}
	profile, err := h.Diagnosis.Profile(c.Context(), in.Name, kind, time.Duration(seconds)*time.Second)
	return wire.Raw{ContentType: "application/octet-stream", Body: profile}, err
}
