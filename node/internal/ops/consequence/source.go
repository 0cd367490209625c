package consequence

import (
	"cmp"
	"slices"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	sourceChanges = message.Template{
		Code: "change_source",
		Text: "{kind}/{name} then reads from {after} instead of {before}. What arrives only at the former source is not processed.",
	}
	sourceDeletesFiles = message.Template{
		Code: "change_source_deletes_files",
		Text: "The channel {name} then deletes each file from {connection} after processing it, and retains no copy.",
	}
	sourceDeletesMail = message.Template{
		Code: "change_source_deletes_mail",
		Text: "The channel {name} then deletes each mail from {connection} after processing it.",
	}
	sourceDeletesRows = message.Template{
		Code: "change_source_deletes_rows",
		Text: "The channel {name} then deletes each row from the table {table} after processing it.",
	}
	sourceForgets = message.Template{
		Code: "change_source_forgets",
		Text: "The channel {name} then tracks its progress differently, so it can process earlier messages again, or skip waiting ones.",
	}
	signaturesIgnored = message.Template{
		Code: "change_signatures_ignored",
		Text: "The channel {name} then also accepts files without a valid PGP signature.",
	}
	pgpKeysChange = message.Template{
		Code: "change_pgp_keys",
		Text: "The channel {name} then requires other PGP keys. Files that are encrypted or signed as before fail.",
	}
	deliveryUnreliable = message.Template{
		Code: "change_qos_0",
		Text: "The channel {name} then loses the messages that arrive while it is not connected.",
	}
	orderLost = message.Template{
		Code: "change_order_lost",
		Text: "The channel {name} then processes several messages at a time, so a later one can overtake an earlier one.",
	}
	boundToNode = message.Template{
		Code: "change_bound_to_node",
		Text: "The channel {name} then processes messages only while a node with the name {node} is running.",
	}
	valuesRemoved = message.Template{
		Code: "change_values_removed",
		Text: "The channel {name} then no longer reads these values: {names}.",
	}
	sourceWidens = message.Template{
		Code: "change_source_widens",
		Text: "The channel {name} then also processes files that it has ignored so far, including those that are already in {connection}.",
	}
	filesIncomplete = message.Template{
		Code: "change_files_incomplete",
		Text: "The channel {name} then waits less for a file to be complete, so it can process one that is still being written.",
	}
	rowsSelected = message.Template{
		Code: "change_rows_selected",
		Text: "The channel {name} then selects other rows of the table {table}. Those that no longer match are not processed.",
	}
	rowsUnfiltered = message.Template{
		Code: "change_rows_unfiltered",
		Text: "The channel {name} then processes every row of the table {table}, including those that its condition excludes now.",
	}
	orderIgnored = message.Template{
		Code: "change_order_ignored",
		Text: "The channel {name} then no longer preserves the order of its messages, so older data can overwrite newer data.",
	}
	readingsVolatile = message.Template{
		Code: "change_readings_volatile",
		Text: "The channel {name} then holds waiting readings only in memory, so a crash loses them.",
	}
	valuesDiffer = message.Template{
		Code: "change_values_differ",
		Text: "The channel {name} then reads or scales these values differently, so they do not continue the earlier ones: {names}.",
	}
)

// sourceNames returns what a channel reads within its connection.
func sourceNames(s *odb.ChannelSpec) []string {
	switch s.Transport {
	case "file":
		return patternsOf(s.File.Pattern)
	case odb.TransportTopic:
		return []string{s.Topic.Name}
	case "amqp":
		return []string{s.AMQP.Queue}
	case "mqtt":
		return s.MQTT.Topics
	case "kafka":
		return s.Kafka.Topics
	case "sql":
		return []string{s.SQL.Table}
	case "imap":
		return []string{s.IMAP.Folder}
	}
	return nil
}

// reviewSource compares what a channel reads, and what it does to its source.
func (r *review) reviewSource(e edit) {
	before, after := specs[*odb.ChannelSpec](e)
	sameConnection := slices.Equal(r.renamed(kindOutgoing, before.Connection), r.renamed(kindOutgoing, after.Connection))
	readsAllFiles := after.Transport == "file" && after.File.Pattern == "*"
	readsLess := !readsAllFiles && len(without(sourceNames(before), sourceNames(after))) > 0
	moves := before.Transport != after.Transport || !sameConnection || readsLess
	r.stateIf(moves, e, sourceChanges, "before", addressOf(e.before), "after", addressOf(e.after))
	r.reviewDeletion(e)
	if addressOf(e.before) != addressOf(e.after) && (moves || after.Transport == "file") {
		r.reviewCompetitors(e)
	}
	if before.Transport != after.Transport {
		return
	}
	if !moves {
		r.reviewSelection(e)
	}
	r.reviewReadings(e)
	r.stateIf(after.Transport == "mqtt" && before.MQTT.QoS > 0 && after.MQTT.QoS == 0, e, deliveryUnreliable)
	r.stateIf(before.Nodes != after.Nodes && after.Nodes != "all" && after.Nodes != "one", e, boundToNode, "node", after.Nodes)
	r.stateIf(before.MaxInFlight == 1 && after.MaxInFlight > 1, e, orderLost)
	r.stateEach(slices.Concat(
		without(e.before.list("modbus.registers.@keys"), e.after.list("modbus.registers.@keys")),
		without(e.before.list("opcua.nodes.@keys"), e.after.list("opcua.nodes.@keys")),
	), e, valuesRemoved)
	r.stateIf(len(before.PGP.Verify) > 0 && len(after.PGP.Verify) == 0, e, signaturesIgnored)
	losesSenders := len(after.PGP.Verify) > 0 && r.rejectsFormerKeys(before.PGP.Verify, after.PGP.Verify)
	r.stateIf(losesSenders || r.rejectsFormerKeys(before.PGP.Decrypt, after.PGP.Decrypt), e, pgpKeysChange)
}

// reviewDeletion reports that a channel starts to delete files, mail or rows.
func (r *review) reviewDeletion(e edit) {
	before, after := specs[*odb.ChannelSpec](e)
	r.stateIf(!deletesRows(before) && deletesRows(after), e, sourceDeletesRows, "table", after.SQL.Table)
	r.stateIf(e.becomes("file.after", "delete"), e, sourceDeletesFiles, "connection", after.Connection)
	r.stateIf(e.becomes("imap.after", "delete"), e, sourceDeletesMail, "connection", after.Connection)
}

// reviewSelection compares which messages a channel reads from the same source, and when.
func (r *review) reviewSelection(e edit) {
	before, after := specs[*odb.ChannelSpec](e)
	r.stateIf(forgetsProgress(e), e, sourceForgets)
	switch after.Transport {
	case "file":
		had, has := before.File, after.File
		r.stateIf(has.Pattern == "*" && had.Pattern != "*" || has.Subfolders > had.Subfolders, e, sourceWidens, "connection", after.Connection)
		settlesLess := had.Settle > 0 && has.Settle <= had.Settle/largeFactor
		r.stateIf(has.DoneFile == "" && (had.DoneFile != "" || settlesLess), e, filesIncomplete)
		r.stateIf(had.OldestFirst && !has.OldestFirst, e, orderIgnored)
	case "sql":
		r.stateIf(e.differs("sql.where") && after.SQL.Where != "", e, rowsSelected, "table", after.SQL.Table)
		r.stateIf(e.differs("sql.where") && after.SQL.Where == "", e, rowsUnfiltered, "table", after.SQL.Table)
		r.stateIf(before.SQL.KeyColumn != "" && after.SQL.KeyColumn == "" && after.MaxInFlight != 1, e, orderIgnored)
	case "kafka":
		r.stateIf(e.becomes("kafka.order_by", "none") && after.MaxInFlight != 1, e, orderIgnored)
	case "amqp":
		r.stateIf(before.AMQP.OrderBy != "none" && after.AMQP.OrderBy == "none" && after.MaxInFlight != 1, e, orderIgnored)
	}
}

// reviewReadings compares the values of a device that a channel continues to read.
func (r *review) reviewReadings(e edit) {
	r.stateIf(e.becomes("readings.buffer", "memory"), e, readingsVolatile)
	var names []string
	for _, path := range []string{"modbus.registers", "opcua.nodes"} {
		has := e.after.at(path).Map()
		for name, address := range e.before.at(path).Map() {
			if has[name].Exists() && has[name].Raw != address.Raw {
				names = append(names, name)
			}
		}
	}
	has := e.after.at("readings.values").Map()
	for name, had := range e.before.at("readings.values").Map() {
		differs := func(field string) bool { return had.Get(field).Raw != has[name].Get(field).Raw }
		if has[name].Exists() && (differs("scale") || differs("offset")) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	r.stateEach(slices.Compact(names), e, valuesDiffer)
}

func (r *review) rejectsFormerKeys(before, after []string) bool {
	if len(before) == 0 {
		return len(after) > 0
	}
	return len(without(r.renamed(kindSecurity, before...), r.renamed(kindSecurity, after...))) > 0
}

func deletesRows(s *odb.ChannelSpec) bool {
	return s != nil && s.Transport == "sql" && s.SQL.Mode == "claim" && s.SQL.DoneColumn == ""
}

// forgetsProgress reports whether a channel loses its record of what it has processed.
func forgetsProgress(e edit) bool {
	before, after := specs[*odb.ChannelSpec](e)
	switch before.Transport {
	case "file":
		return before.File.After == "keep" && after.File.After != "keep"
	case "imap":
		leftMail := before.IMAP.After == "keep" || before.IMAP.After == "flag"
		return leftMail && (before.IMAP.After != after.IMAP.After || before.IMAP.Flag != after.IMAP.Flag)
	case "kafka": // the default group follows a rename
		return cmp.Or(before.Kafka.Group, e.name) != cmp.Or(after.Kafka.Group, e.name)
	case "sql":
		otherPosition := before.SQL.Mode == "position" && e.differs("sql.id_column", "sql.position_column", "sql.start", "sql.start_after")
		return otherPosition || e.differs("sql.mode", "sql.done_column")
	}
	return e.differs("mqtt.client_id", "mqtt.shared_group")
}
