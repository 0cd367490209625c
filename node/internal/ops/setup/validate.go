package setup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"runtime"
	"slices"
	"time"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/ports"
	"signalbox.internal/node/wire/hostapi"
)

// validateRequest rejects fields that do not belong to the action.
func validateRequest(in hostapi.Setup) error {
	_, setsODB := in.Settings["odb"]
	_, setsCluster := in.Settings["cluster"]
	switch join := in.Action == hostapi.SetupJoin; {
	case !slices.Contains([]hostapi.SetupAction{hostapi.SetupInit, hostapi.SetupJoin, hostapi.SetupRestore}, in.Action):
		return errors.New("the action must be init, join or restore")
	case join != (in.Token != ""):
		return errors.New("a join token is required for a join, and only for a join")
	case in.Paused && in.Action != hostapi.SetupRestore, in.StartTunnels && !in.Paused:
		return errors.New("paused applies only to a restore, and start_tunnels only with paused")
	case in.ReplaceCluster && in.Action != hostapi.SetupRestore:
		return errors.New("replace_cluster applies only to a restore")
	case (in.Action == hostapi.SetupRestore) != (in.Passphrase != ""):
		return errors.New("a passphrase is required for a restore, and only for a restore")
	case in.Password != "" && in.Action != hostapi.SetupInit:
		return errors.New("a password can be set only for a new cluster")
	case in.Replace && (!join || in.Settings["name"] == ""):
		return errors.New("replacing a node requires a join and the name of the failed node")
	case join && (setsODB || setsCluster):
		return errors.New("a node that joins receives odb and cluster from the cluster; omit them")
	}
	return nil
}

// isFixed reports whether a setting overrides node.toml whenever the node starts.
func isFixed(o config.Origin) bool { return o.From == "flag" || o.From == "environment" }

// validateSettings checks everything that would prevent the node from starting, because it
// could then be corrected only on the host. It returns the values for node.toml, and whether
// a port cannot be opened until the root command has been run.
func (s *Server) validateSettings(ctx context.Context, requested map[string]string) (values map[string]string, blocked bool, err error) {
	for _, key := range slices.Sorted(maps.Keys(requested)) {
		i := slices.IndexFunc(s.origins, func(o config.Origin) bool { return o.Key == key })
		if i < 0 {
			return nil, false, fmt.Errorf("this host's release has no setting %.100q", key)
		}
		if o := s.origins[i]; isFixed(o) && o.Value != requested[key] {
			return nil, false, fmt.Errorf("%s cannot be changed, because %s sets it on the host", key, o.Where)
		}
	}
	values = map[string]string{"name": s.settings.Name} // a host may be renamed, a node may not
	maps.Copy(values, requested)
	merged := maps.Clone(values)
	maps.Copy(merged, s.cfg.Flags)
	settings, _, err := config.Load(s.cfg.Dir, s.cfg.Env, merged)
	if err != nil {
		return nil, false, fmt.Errorf("invalid settings: %w", err)
	}
	if name := requested["python"]; name != "" {
		if _, err := python.Find(ctx, name); err != nil {
			return nil, false, err
		}
	}
	blocked, err = s.checkPorts(ctx, settings)
	return values, blocked, err
}

// checkPorts binds the node's ports briefly.
func (s *Server) checkPorts(ctx context.Context, settings config.Config) (blocked bool, err error) {
	wanted := []ports.Port{{Name: "traffic", Address: settings.Traffic}, {Name: "control", Address: settings.Control}}
	if host, port, err := net.SplitHostPort(s.ControlAddress(settings)); err == nil && port == portOf(s.state.Listen) {
		wanted[1].Address = net.JoinHostPort(host, "0") // setup mode holds the port, so check only the host
	}
	if !settings.GossipFree {
		wanted = append(wanted, ports.Port{Name: "gossip", Address: settings.Gossip})
	}
	for _, p := range wanted {
		listeners, err := ports.Listen(ctx, p)
		switch {
		case errors.Is(err, os.ErrPermission) && s.cfg.RootCommand != "":
			blocked = true
		case err != nil:
			return false, err
		default:
			defer listeners[0].Close() //nolint:errcheck // held until here to detect two settings with one port
		}
	}
	return blocked, nil
}

// findPython returns the path of the system's interpreter, or "" if it is missing or too old.
func findPython(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	name := "python3"
	if runtime.GOOS == "windows" {
		name = "python"
	}
	found, err := python.Find(ctx, name)
	if err != nil {
		return ""
	}
	return found.Path
}
