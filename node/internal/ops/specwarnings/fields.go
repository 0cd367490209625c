package specwarnings

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/protocol"
	"signalbox.internal/odb/timetable"
)

var (
	intervalInMinutes = message.Template{
		Code: "job_interval_in_minutes",
		Text: "job {name}: {details}",
	}
	runInPast = message.Template{
		Code: "job_run_in_past",
		Text: "job {name}: at {time} (zone {zone}) is in the past, so no run is scheduled; use a later time, or signalbox job run to run it now",
	}
	fieldIgnored = message.Template{
		Code: "setting_without_effect",
		Text: "{kind} {name}: {details}",
	}
	nodesList = message.Template{
		Code: "channel_nodes_list",
		Text: "channel {name}: nodes does not accept a list, so no node will consume with {nodes}; use all, one or a node's name, and topic.partitions to spread a subscription",
	}
	partitionsUnused = message.Template{
		Code: "channel_partitions_unused",
		Text: "channel {name}: topic.partitions has no effect with nodes={nodes}; set nodes=all",
	}
	partitionsUnordered = message.Template{
		Code: "channel_partitions_unordered",
		Text: "channel {name}: its messages have no key, so partitions process them out of order; set topic.partitions=1 if their order matters",
	}
	charsetUnknown = message.Template{
		Code: "channel_charset_unknown",
		Text: "channel {name}: file.charset {charset} is unknown, so its files will fail; use a name such as windows-1252 or utf-16le",
	}
	channelConnectionType = message.Template{
		Code: "channel_connection_type",
		Text: "channel {name}: the connection {connection} has type {type}, so the channel will be down; transport={transport} requires a connection of type {choices}",
	}
	identityConnectionType = message.Template{
		Code: "identity_connection_type",
		Text: "identity {name}: the connection {connection} has type {type}, so every sign-in will fail; use a connection of type ldap",
	}
)

// fieldWarnings returns the warnings about a definition that is valid but probably a mistake. The spec is
// in its stored form, and nil for a deletion.
func (k Checker) fieldWarnings(kind, name string, spec json.RawMessage, after configuration) []revisionapi.FieldWarning {
	spec = odb.PlainSpec(kind, spec)
	all := slices.Concat(k.kindWarnings(kind, name, spec, after), k.keyPairWarnings(kind, name, spec))
	for i := range all {
		all[i].Kind, all[i].Name = kind, name
	}
	return all
}

// kindWarnings returns the warnings that are specific to a kind.
func (k Checker) kindWarnings(kind, name string, spec json.RawMessage, after configuration) []revisionapi.FieldWarning {
	switch kind {
	case "channel":
		return slices.Concat(
			warnAt("/file/charset", channelWarnings(name, spec)...),
			warnAt("/security", socketWarnings(name, spec, after)...),
			warnAt("/connection", connectionWarnings(name, spec, after)...),
			warnAt("/connection", modbusWarnings(name, spec, after)...),
			warnAt("/service", k.markerWarnings(name, spec, after)...),
			placementWarnings(name, spec),
			gmailDeleteWarnings(name, spec, after),
			warnAt("/soap/wsdl", wsdlWarnings(kind, name, spec)...),
		)
	case "outgoing":
		return warnAt("/soap/wsdl", wsdlWarnings(kind, name, spec)...)
	case "security":
		return warnAt("/type", signatureWarnings(name, spec, after)...)
	case "backup":
		return warnAt("/connection", backupWarnings(name, spec, after)...)
	case "identity":
		return warnAt("/connection", identityWarnings(name, spec, after)...)
	case "notifier":
		return slices.Concat(mailNotifierWarnings(name, spec, after), warnAt("/rules", ruleFilterWarnings(name, spec, after)...))
	case "balancer":
		return warnAt("/https_only", plainHTTPWarnings(after)...)
	case "certificate":
		return warnAt("/enabled", plainHTTPWarnings(after)...)
	case "job":
		return timingWarnings(name, spec, k.Now())
	}
	return nil
}

// timingWarnings reports a job whose schedule is ambiguous or in the past.
func timingWarnings(name string, spec json.RawMessage, now time.Time) []revisionapi.FieldWarning {
	var fields struct{ Cron, Interval, At, Zone, Gap, Fold string }
	if json.Unmarshal(spec, &fields) != nil {
		return nil
	}
	job := odb.JobSpec{Cron: fields.Cron, Interval: fields.Interval, At: fields.At, Zone: fields.Zone, Gap: fields.Gap, Fold: fields.Fold}
	if warning := job.Warning(); warning != "" {
		return warnAt("/interval", intervalInMinutes.New("name", name, "details", warning))
	}
	if isPast(&job, now) {
		return warnAt("/at", runInPast.New("name", name, "time", strconv.Quote(job.At), "zone", cmp.Or(job.Zone, "UTC")))
	}
	return nil
}

// Ignored reports the fields that have no effect. It needs the spec as it was sent, because the stored one lacks them.
func Ignored(kind, name string, spec json.RawMessage) (all []revisionapi.FieldWarning) {
	for _, f := range odb.IgnoredFields(kind, spec) {
		n := fieldIgnored.New("kind", kind, "name", name, "details", f.Message)
		all = append(all, revisionapi.FieldWarning{Kind: kind, Name: name, Pointer: f.Pointer, Message: n.Text, Cause: n.Cause})
	}
	return all
}

// placementWarnings reports settings of nodes and topic.partitions that do not have their apparent effect.
func placementWarnings(name string, spec json.RawMessage) []revisionapi.FieldWarning {
	var channel struct {
		Transport, Nodes string
		Topic            struct{ Partitions int }
	}
	if json.Unmarshal(spec, &channel) != nil {
		return nil
	}
	switch partitioned := channel.Topic.Partitions > 1; {
	case strings.ContainsAny(channel.Nodes, ", "):
		return warnAt("/nodes", nodesList.New("name", name, "nodes", strconv.Quote(channel.Nodes)))
	case partitioned && cmp.Or(channel.Nodes, "all") != "all":
		return warnAt("/nodes", partitionsUnused.New("name", name, "nodes", channel.Nodes))
	case partitioned && channel.Transport == "tcp":
		return warnAt("/topic/partitions", partitionsUnordered.New("name", name))
	}
	return nil
}

func channelWarnings(name string, spec json.RawMessage) []*message.Notice {
	var fields struct{ File struct{ Charset string } }
	if json.Unmarshal(spec, &fields) != nil {
		return nil
	}
	if _, err := charset.UTF8(fields.File.Charset, nil); err != nil {
		return []*message.Notice{charsetUnknown.New("name", name, "charset", strconv.Quote(fields.File.Charset))}
	}
	return nil
}

// connectionWarnings reports a channel whose connection cannot feed it. That is not an error,
// because earlier releases accepted such file channels.
func connectionWarnings(name string, spec json.RawMessage, after configuration) []*message.Notice {
	var channel struct{ Transport, Connection string }
	var outgoing struct{ Type string }
	if json.Unmarshal(spec, &channel) != nil || channel.Connection == "" || json.Unmarshal(after.connection(channel.Connection), &outgoing) != nil {
		return nil
	}
	has, needs := cmp.Or(outgoing.Type, "http"), []string{channel.Transport}
	switch channel.Transport {
	case "file":
		needs = fileTypes()
	case "", odb.TransportHTTP, odb.TransportTopic:
		return nil
	}
	if slices.Contains(needs, has) {
		return nil
	}
	return []*message.Notice{channelConnectionType.New(
		"name", name, "connection", channel.Connection, "type", has, "transport", channel.Transport, "choices", strings.Join(needs, " or "))}
}

// fileTypes returns the types of connections that store files.
func fileTypes() []string {
	types := []string{"folder", "sftp", "ftp", "s3"}
	for _, p := range protocol.Declared() {
		if p.Transport == "file" {
			types = append(types, p.Type)
		}
	}
	return types
}

// isPast reports whether a job has a single run whose time has passed.
func isPast(job *odb.JobSpec, now time.Time) bool {
	if job.At == "" {
		return false
	}
	table, _ := timetable.New(job.Rule("", nil))
	if table == nil {
		return false
	}
	_, due := table.Next(now)
	return !due
}

func identityWarnings(name string, spec json.RawMessage, after configuration) []*message.Notice {
	var provider struct{ Connection string }
	var outgoing struct{ Type string }
	if json.Unmarshal(spec, &provider) != nil || json.Unmarshal(after.connection(provider.Connection), &outgoing) != nil || outgoing.Type == "ldap" {
		return nil
	}
	return []*message.Notice{identityConnectionType.New("name", name, "connection", provider.Connection, "type", cmp.Or(outgoing.Type, "http"))}
}
