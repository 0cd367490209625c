package specwarnings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// backupWarnings reports a schedule whose connection cannot store files.
func backupWarnings(name string, spec json.RawMessage, after configuration) []string {
	var schedule struct{ Connection string }
	var outgoing struct{ Type string }
	if json.Unmarshal(spec, &schedule) != nil || json.Unmarshal(after.connection(schedule.Connection), &outgoing) != nil || slices.Contains(fileTypes(), outgoing.Type) {
		return nil
	}
	return []string{fmt.Sprintf("backup %s: the connection %s has type %s, so every backup will fail; use a connection of type %s",
		name, schedule.Connection, cmp.Or(outgoing.Type, "http"), strings.Join(fileTypes(), " or "))}
}
