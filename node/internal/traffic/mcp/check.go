package mcp

import (
	"context"
	"maps"
	"slices"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Checker rejects changes after which a listed service cannot be a tool. Its zero value accepts everything.
type Checker struct {
	Services Services
	// Load returns the services of a stored package, in a registry that the caller closes.
	Load func(ctx context.Context, hash string) (*service.Registry, error)
}

// Affects reports whether [Checker.Check] could reject the changes.
func (k Checker) Affects(changes []odb.Change) bool {
	return k.Services != nil && slices.ContainsFunc(changes, func(c odb.Change) bool { return c.Kind == "channel" || c.Kind == "service" })
}

// Check examines the tools whose channel or service is changed. compiled describes the services of packages that
// are not stored yet. It skips code that it cannot load, because other checks report that.
func (k Checker) Check(ctx context.Context, snap *odb.Snapshot, changes []odb.Change, compiled map[string]service.Spec) error {
	if !k.Affects(changes) {
		return nil
	}
	channels, changed := map[string]*odb.ChannelSpec{}, map[string]odb.Change{}
	for _, d := range odb.Each[*odb.ChannelSpec](snap) {
		if d.S.Body == odb.BodyMCP {
			channels[d.Name] = d.S
		}
	}
	for _, c := range changes {
		changed[c.Key()] = c
		if c.Kind != "channel" || c.Op == odb.Rename {
			continue
		}
		delete(channels, c.Name)
		if spec, ok := decoded[*odb.ChannelSpec](c); ok && spec.Body == odb.BodyMCP {
			channels[c.Name] = spec
		}
	}
	var all odb.Faults
	loaded := map[string]infos{}
	for _, name := range slices.Sorted(maps.Keys(channels)) {
		_, channelChanged := changed["channel/"+name]
		after := infos{}
		for _, tool := range channels[name].MCP.Tools {
			change, serviceChanged := changed["service/"+tool.Service]
			if !channelChanged && !serviceChanged {
				continue
			}
			if spec, ok := compiled[tool.Service]; ok && serviceChanged {
				after[tool.Service] = service.Info{Spec: spec}
			} else if info, ok := k.infoAfter(ctx, tool.Service, change, loaded); ok {
				after[tool.Service] = info
			}
		}
		_, faults := Tools(channels[name], after)
		for _, f := range faults {
			if !channelChanged {
				f.Pointer = ""
			}
			all.Add(f.Pointer, "channel %s: %s", name, f.Message)
		}
	}
	return all.Err("check tools", "")
}

// infoAfter describes a service after its change, which can be empty. loaded caches packages by hash.
func (k Checker) infoAfter(ctx context.Context, name string, change odb.Change, loaded map[string]infos) (service.Info, bool) {
	info, running := k.Services.Get(name)
	spec, ok := decoded[*odb.ServiceSpec](change)
	if !ok || spec.Hash == info.Hash {
		return info, running
	}
	if loaded[spec.Hash] == nil {
		loaded[spec.Hash] = infos{}
		if stored, err := k.Load(ctx, spec.Hash); err == nil {
			for _, s := range stored.List() {
				loaded[spec.Hash][s.Name] = s
			}
			stored.Close()
		}
	}
	return loaded[spec.Hash].Get(name)
}

func decoded[S odb.Spec](c odb.Change) (spec S, ok bool) {
	if len(c.Spec) == 0 {
		return spec, false
	}
	value, err := odb.Decode(c.Kind, c.Spec)
	spec, ok = value.(S)
	return spec, ok && err == nil
}
