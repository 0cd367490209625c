package adoption

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"signalbox.internal/odb"
	"signalbox.internal/odb/protocol"
	"signalbox.internal/odb/timetable"
)

// pin is a field whose former default is stored explicitly in the definitions that relied on it.
type pin struct {
	code   string // stable; see [Setting.Code]
	kind   string
	field  string
	former string // JSON
	safe   string // JSON; empty if only the user knows the value
	reason string

	// applies reports whether a spec, as stored or as written, can have the former value.
	applies func(spec json.RawMessage) bool
	// matters reports whether the current default would harm such a definition. It is optional.
	matters func(spec json.RawMessage, in configuration) bool
}

// configuration is what pins and rules know besides a definition.
type configuration struct {
	snap      *odb.Snapshot
	clustered bool // it has more than one node
}

var pins = []pin{
	{
		code: "any_audience", kind: "security", field: "audience", former: `["*"]`,
		reason:  "it accepts tokens that were issued for other applications",
		applies: func(spec json.RawMessage) bool { return text(spec, "type") == "jwt" },
	},
	{
		code: "unsigned_params", kind: "channel", field: "params", former: `"merge"`, safe: `"auto"`,
		reason: "URL parameters, which the webhook signature does not cover, reach the service's input",
		applies: func(spec json.RawMessage) bool {
			return omits(spec, "transport") || text(spec, "transport") == odb.TransportHTTP
		},
		matters: acceptsSignatures,
	},
	{
		code: "unverified_email", kind: "identity", field: "allow_unverified_email", former: `true`, safe: `false`,
		reason:  "an address that the provider has not verified grants its role",
		applies: func(spec json.RawMessage) bool { return omits(spec, "type") || text(spec, "type") == odb.IdentityOIDC },
		matters: func(spec json.RawMessage, _ configuration) bool { return text(spec, "groups_claim") == "email" },
	},
	{
		code: "seen_flag", kind: "channel", field: "imap.flag", former: `"\\Seen"`, safe: strconv.Quote(odb.DefaultIMAPFlag),
		reason:  "it skips mail that a person has read",
		applies: func(spec json.RawMessage) bool { return text(spec, "imap.after") == "flag" },
	},
	{
		code: "unbuffered_mqtt", kind: "channel", field: bufferField, former: inMemory, safe: onDisk,
		reason: "its messages wait at the broker, which drops them when its queue is full; a disk buffer prevents that, but is lost with its host",
		applies: func(spec json.RawMessage) bool {
			return text(spec, "transport") == "mqtt" && omits(spec, "readings.batch")
		},
		matters: func(spec json.RawMessage, in configuration) bool { return in.clustered && onAllNodes(spec) },
	},
}

// The field that selects a channel's buffer, and its values.
const (
	bufferField = "readings.buffer"
	inMemory    = `"memory"`
	onDisk      = `"disk"`
)

func onAllNodes(channel json.RawMessage) bool {
	return omits(channel, "nodes") || text(channel, "nodes") == "all"
}

func acceptsSignatures(channel json.RawMessage, in configuration) bool {
	return text(channel, "body") != "mcp" && slices.ContainsFunc(gjson.GetBytes(channel, "security").Array(), func(name gjson.Result) bool {
		security, _ := in.snap.Get("security", name.String())
		return text(security.Spec, "type") == "hmac"
	})
}

// isNeededBy reports whether a definition of an earlier release relies on the former default.
func (p pin) isNeededBy(d odb.Definition, in configuration) bool {
	if d.Kind != p.kind || !p.applies(d.Spec) || !omits(d.Spec, p.field) {
		return false
	}
	return p.matters == nil || p.matters(d.Plain(), in)
}

// isIn reports whether a definition has the former value.
func (p pin) isIn(d odb.Definition) bool { return d.Kind == p.kind && has(d.Spec, p.field, p.former) }

// migrated returns the spec of a definition of an earlier release with its pins and rewrites, and
// those pins. The spec is nil if it needs neither.
func migrated(d odb.Definition, in configuration) (json.RawMessage, []pin) {
	spec := d.Spec
	var needed []pin
	for _, p := range pins {
		if p.isNeededBy(d, in) {
			spec = with(spec, p.field, p.former)
			needed = append(needed, p)
		}
	}
	if withNames := weekdaysByName(d.Kind, d.Spec); withNames != "" {
		spec = with(spec, "cron", strconv.Quote(withNames))
	} else if len(needed) == 0 {
		return nil, nil
	}
	spec, err := stored(d.Kind, spec, d.Spec)
	if err != nil {
		return nil, nil // no node runs a definition that cannot be read
	}
	return spec, needed
}

// weekdaysByName returns a job's cron expression with day names, if its numbers are ambiguous. An
// expression in a variable is not rewritten, so it breaks a rule.
func weekdaysByName(kind string, spec json.RawMessage) string {
	if kind != "job" {
		return ""
	}
	withNames, _ := timetable.AmbiguousWeekdays(text(spec, "cron"))
	return withNames
}

// hasBuffer reports whether a definition is a channel with the field [bufferField].
func hasBuffer(kind string, spec json.RawMessage) bool {
	if kind != "channel" {
		return false
	}
	transport := text(spec, "transport")
	declared, _ := protocol.Find(transport)
	return transport == "mqtt" || declared.Readings
}

// BeforeMigration returns a configuration that has not been migrated as a node runs it: its decoded
// specs have the pins, and all readings wait in memory. The stored specs are unchanged.
func BeforeMigration(snap *odb.Snapshot) *odb.Snapshot {
	specs := map[string]odb.Spec{}
	for d := range snap.All() {
		spec, _ := migrated(d, configuration{snap: snap})
		if hasBuffer(d.Kind, d.Spec) && omits(d.Spec, bufferField) {
			spec = with(d.Spec, bufferField, inMemory)
		}
		if spec == nil {
			continue
		}
		if decoded, err := odb.Decode(d.Kind, spec); err == nil {
			specs[d.Key()] = decoded
		}
	}
	return snap.Unmigrated(specs)
}

// ForPreviousRelease returns changes as a cluster stores them while a member runs the previous
// release. They retain the values that have since become defaults, and omit the former values that
// [BeforeMigration] supplies.
func ForPreviousRelease(snap *odb.Snapshot, changes []odb.Change) []odb.Change {
	changes = slices.Clone(changes)
	for i, c := range changes {
		if c.Spec == nil {
			continue
		}
		spec := c.Spec
		for _, p := range pins {
			if !has(spec, p.field, p.former) {
				continue
			}
			omitted := odb.Definition{Kind: c.Kind, Spec: with(spec, p.field, "null")}
			if p.isNeededBy(omitted, configuration{snap: snap}) {
				spec = omitted.Spec
			}
		}
		if hasBuffer(c.Kind, spec) && has(spec, bufferField, inMemory) {
			spec = with(spec, bufferField, "null")
		}
		current, _ := snap.Get(c.Kind, c.Name)
		if spec, err := stored(c.Kind, spec, current.Spec); err == nil { // otherwise, the ODB rejects it
			changes[i].Spec = spec
		}
	}
	return changes
}
