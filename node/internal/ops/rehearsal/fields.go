package rehearsal

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
)

const (
	kindChannel = "channel"
	kindJob     = "job"
	kindService = "service"

	kindOutgoing = "outgoing"
)

// isRehearsed reports whether a rehearsal shows the effect of a field. A field that is not listed here is reported
// as an omission, so a new one never passes unnoticed.
func isRehearsed(kind, pointer string) bool {
	var fields []string
	switch kind {
	case odb.KindVariable, "dictionary":
		return true
	case kindService:
		fields = []string{"/engine", "/package", "/hash", "/validate_output"}
	case kindJob:
		fields = []string{"/service", "/payload"}
	case kindChannel:
		fields = []string{
			"/service", "/body", "/csv", "/xml/arrays", "/xml/strip", "/xml/namespaces",
			"/file/charset", "/file/batch", "/file/entries", "/file/record", "/file/sheet",
			"/file/columns", "/file/byte_positions", "/file/record_length",
		}
	}
	return isWithin(pointer, fields)
}

// reshapesMessages reports whether a channel's field may alter an input or a response outside the compared part.
// That includes every field that is not known to be harmless.
func reshapesMessages(pointer string) bool {
	harmless := strings.Fields(`/method /path /max_body /track /security /cors /allow_ips /rate_limit /balancing /messages /compress
		/timeout /max_in_flight /attempts /backoff /max_wait /pause_after /nodes /expect_every`)
	return !isWithin(pointer, harmless) && !isRehearsed(kindChannel, pointer)
}

func isWithin(pointer string, fields []string) bool {
	return slices.ContainsFunc(fields, func(field string) bool { return strings.HasPrefix(pointer+"/", field+"/") })
}

// effectiveFields returns the pointers of the fields that a change alters, without descriptions and without
// references that only follow a rename. renamed has the new names by old key.
func effectiveFields(before *odb.Snapshot, c odb.PlannedChange, renamed map[string]string) (pointers []string) {
	followed := map[string]string{} // new names by pointer
	if spec, ok := odb.Find[odb.Spec](before, c.Kind, c.Name); ok {
		for _, ref := range odb.Refs(spec) {
			followed[ref.Pointer] = renamed[ref.Kind+"/"+ref.Name]
		}
	}
	for _, d := range c.Diff {
		var name string
		followsRename := json.Unmarshal(d.After, &name) == nil && name != "" && name == followed[d.Pointer]
		if !followsRename && d.Pointer != "/description" && d.Pointer != "/note" {
			pointers = append(pointers, d.Pointer)
		}
	}
	return pointers
}

// unrehearsedFields returns the names of the fields whose effect a rehearsal does not show.
func unrehearsedFields(kind string, pointers []string) (names []string) {
	for _, pointer := range pointers {
		if !isRehearsed(kind, pointer) {
			names = append(names, merge.FieldName(pointer))
		}
	}
	return names
}
