package adoption

import (
	"cmp"
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

// listener is a channel with an address of its own.
type listener = odb.Named[*odb.ChannelSpec]

// listenersOf returns the listeners of a configuration, oldest first.
func listenersOf(snap *odb.Snapshot) []listener {
	all := slices.DeleteFunc(odb.Each[*odb.ChannelSpec](snap), func(c listener) bool { return odb.ListenAddress(c.S) == "" })
	slices.SortFunc(all, func(a, b listener) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// addressInUse reports the first of others that a node could not run together with a listener.
func addressInUse(c listener, others []listener) (Setting, bool) {
	named := func(nodes string) bool { return nodes != "all" && nodes != "one" }
	for _, other := range others {
		apart := named(c.S.Nodes) && named(other.S.Nodes) && c.S.Nodes != other.S.Nodes
		if other.Name == c.Name || apart || !odb.AddressesOverlap(odb.ListenAddress(c.S), odb.ListenAddress(other.S)) {
			continue
		}
		return Setting{
			Definition: c.Definition, Code: codeAddressInUse, Field: c.S.Transport + ".listen", Other: other.Name,
			Reason: fmt.Sprintf("channel %s already listens on %s; choose another port, or disable one of the two", other.Name, odb.ListenAddress(other.S)),
		}, true
	}
	return Setting{}, false
}

// storedConflicts returns the channels whose address an older one has.
func storedConflicts(snap *odb.Snapshot) (all []Setting) {
	listeners := listenersOf(snap)
	for i, c := range listeners {
		if s, broken := addressInUse(c, listeners[:i]); broken {
			all = append(all, s)
		}
	}
	return all
}

// newConflicts returns the channels that changes would give a used address. A channel that retains
// its address can be changed despite a stored conflict.
func newConflicts(snap *odb.Snapshot, changes []odb.Change) (all []Setting) {
	listeners := listenersOf(snap)
	var claiming []listener
	for _, c := range changes {
		if c.Kind != "channel" || c.Op == odb.Rename && c.Spec == nil {
			continue
		}
		var before *odb.ChannelSpec
		if i := slices.IndexFunc(listeners, func(l listener) bool { return l.Name == c.Name && l.ID != "" }); i >= 0 {
			before = listeners[i].S
			listeners = slices.Delete(listeners, i, i+1)
		}
		after, listens := listenerOf(writtenBy(c))
		if !listens {
			continue
		}
		listeners = append(listeners, after)
		if before == nil || odb.ListenAddress(before) != odb.ListenAddress(after.S) || before.Nodes != after.S.Nodes {
			claiming = append(claiming, after)
		}
	}
	for _, c := range claiming {
		if s, broken := addressInUse(c, listeners); broken {
			all = append(all, s)
		}
	}
	return all
}

// listenerOf decodes a channel if it listens.
func listenerOf(d odb.Definition) (listener, bool) {
	if omits(d.Spec, "transport") {
		return listener{}, false
	}
	spec, _ := odb.Decode(d.Kind, d.Spec) //nolint:errcheck // the ODB rejects an invalid spec
	channel, ok := spec.(*odb.ChannelSpec)
	return listener{Definition: d, S: channel}, ok && odb.ListenAddress(channel) != ""
}
