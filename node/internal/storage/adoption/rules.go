package adoption

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// Setting is a field of a definition that needs a person's decision.
type Setting struct {
	Definition odb.Definition
	Code       string // names the pin or the rule; the app has a text for each
	Field      string // dots separate nested names
	Reason     string
	Safe       string // the JSON value that ends the risk; empty if only the user knows it
	Pinned     bool   // it may stay; otherwise, the definition breaks a rule
	Other      string // the channel that has the same address
}

// Adopted returns the definition's spec with the safe value. The result is not canonical.
func (s Setting) Adopted() []byte { return with(s.Definition.Spec, s.Field, s.Safe) }

// The codes of the rules.
const (
	ruleBufferChoice = "buffer_choice"
	ruleSharedLine   = "shared_line"
	ruleWeekdays     = "ambiguous_weekdays"
	ruleAddressInUse = "address_in_use"
)

// brokenRule returns the rule that a definition breaks on its own. A disabled definition breaks
// none, so that disabling it is always possible.
func brokenRule(d odb.Definition, clustered bool) (Setting, bool) {
	if has(d.Spec, "enabled", "false") {
		return Setting{}, false
	}
	switch {
	case d.Kind == "job":
		_, reason := timetable.AmbiguousWeekdays(text(d.Plain(), "cron"))
		return Setting{Definition: d, Code: ruleWeekdays, Field: "cron", Reason: reason}, reason != ""
	case d.Kind == "channel" && clustered && text(d.Spec, "transport") == "mqtt":
		return Setting{
			Definition: d, Code: ruleBufferChoice, Field: bufferField, Safe: onDisk,
			Reason: "in a cluster, acknowledged messages would be lost with the host that buffers them; " +
				"set nodes=NAME or readings.buffer=disk to accept that, or readings.buffer=memory to leave them at the broker",
		}, omits(d.Spec, bufferField) && onAllNodes(d.Plain())
	case d.Kind == "outgoing" && clustered && text(d.Spec, "modbus.framing") == "rtu":
		return Setting{
			Definition: d, Code: ruleSharedLine, Field: "modbus.serial.node",
			Reason: "in a cluster, nodes that share an RTU line can receive each other's responses; set modbus.serial.node to the node that uses it",
		}, text(d.Plain(), "modbus.serial.node") == ""
	}
	return Setting{}, false
}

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
			Definition: c.Definition, Code: ruleAddressInUse, Field: c.S.Transport + ".listen", Other: other.Name,
			Reason: fmt.Sprintf("channel %s already listens on %s; choose another port, or disable one of the two", other.Name, odb.ListenAddress(other.S)),
		}, true
	}
	return Setting{}, false
}

// brokenRules returns the stored definitions that break a rule.
func brokenRules(in configuration) (all []Setting) {
	for d := range in.snap.All() {
		if s, broken := brokenRule(d, in.clustered); broken && !isPinnedLater(s, in.snap) {
			all = append(all, s)
		}
	}
	listeners := listenersOf(in.snap)
	for i, c := range listeners {
		if s, broken := addressInUse(c, listeners[:i]); broken {
			all = append(all, s)
		}
	}
	return all
}

// isPinnedLater reports whether the migration will make the choice that a rule asks for.
func isPinnedLater(s Setting, running *odb.Snapshot) bool {
	return s.Code == ruleBufferChoice && running.IsUnmigrated()
}

// brokenBy returns the rules that the definitions which changes write would break.
func brokenBy(changes []odb.Change, in configuration) (all []Setting) {
	listeners := listenersOf(in.snap)
	var claiming []listener
	for _, c := range changes {
		d := odb.Definition{Kind: c.Kind, Name: cmp.Or(c.NewName, c.Name), Spec: c.Spec}
		if s, broken := brokenRule(d, in.clustered); broken {
			all = append(all, s)
		}
		if c.Kind != "channel" || c.Op == odb.Rename && c.Spec == nil {
			continue
		}
		var before *odb.ChannelSpec
		if i := slices.IndexFunc(listeners, func(l listener) bool { return l.Name == c.Name && l.ID != "" }); i >= 0 {
			before = listeners[i].S
			listeners = slices.Delete(listeners, i, i+1)
		}
		after, listens := listenerOf(d)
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
	if d.Spec == nil || omits(d.Spec, "transport") {
		return listener{}, false
	}
	spec, _ := odb.Decode(d.Kind, d.Spec) //nolint:errcheck // the ODB rejects an invalid spec
	channel, ok := spec.(*odb.ChannelSpec)
	return listener{Definition: d, S: channel}, ok && odb.ListenAddress(channel) != ""
}

// fault returns the validation error of a broken rule.
func (s Setting) fault() odb.Fault {
	return odb.Fault{Pointer: "/" + strings.ReplaceAll(s.Field, ".", "/"), Code: s.Code, Message: s.Definition.Key() + ": " + s.Reason}
}
