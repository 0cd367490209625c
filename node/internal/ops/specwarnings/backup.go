package specwarnings

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/odb/message"
)

var backupConnectionType = message.Template{
	Code: "backup_connection_type",
	Text: "backup {name}: the connection {connection} has type {type}, so every backup will fail; use a connection of type {choices}",
}

// backupWarnings reports a schedule whose connection cannot store files.
func backupWarnings(name string, spec json.RawMessage, after configuration) []*message.Notice {
	var schedule struct{ Connection string }
	var outgoing struct{ Type string }
	if json.Unmarshal(spec, &schedule) != nil || json.Unmarshal(after.connection(schedule.Connection), &outgoing) != nil || slices.Contains(fileTypes(), outgoing.Type) {
		return nil
	}
	return []*message.Notice{backupConnectionType.New(
		"name", name, "connection", schedule.Connection, "type", cmp.Or(outgoing.Type, "http"), "choices", strings.Join(fileTypes(), " or "))}
}
