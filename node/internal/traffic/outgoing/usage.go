package outgoing

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// maxLocations is how many source locations a problem lists.
const maxLocations = 5

// Resolve maps the connection names in uses, which come from the code of service s, to the connections that
// are actually used. The names differ only for services imported from Zato (s.Unparsed). If two connections of
// different types share a name, the importer adds a suffix to one of them, but the service's code still has
// the original name.
func Resolve(snap *odb.Snapshot, s service.Spec, uses []service.Use) []service.Use {
	if !s.Unparsed {
		return uses
	}
	types := map[string]string{"soap": "http", "mail": "smtp", "file": "ftp"}
	has := func(name, kind string) bool {
		spec, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
		return ok && spec.Type == cmp.Or(types[kind], kind)
	}
	suffixes := map[string]string{"http": "-rest", "sql": "-sql", "soap": "-soap", "mail": "-smtp", "file": "-ftp", "imap": "-imap", "ldap": "-ldap", "kafka": "-kafka"}
	uses = slices.Clone(uses)
	for i, u := range uses {
		if renamed := u.Name + suffixes[u.Kind]; !has(u.Name, u.Kind) && has(renamed, u.Kind) {
			uses[i].Name = renamed
		} else if u.Kind == "file" && !has(u.Name, "file") && !has(u.Name, "sftp") && has(u.Name+"-sftp", "sftp") {
			uses[i].Name += "-sftp"
		}
	}
	return uses
}

// usageProblems returns one problem for each connection that is referenced by the code of an enabled service
// but does not exist or has the wrong type.
func (m *Manager) usageProblems(snap *odb.Snapshot) []odb.Problem {
	if m.cfg.Services == nil {
		return nil
	}
	types := map[string][]string{} // by group of operations, such as "file"
	for name, op := range m.operations {
		group, _, _ := strings.Cut(name, ".")
		types[group] = append(types[group], op.types...)
	}
	locations := map[string][]string{} // by connection
	for _, s := range m.cfg.Services.List() {
		uses, _ := m.cfg.Services.Uses(s.Name)
		for _, u := range Resolve(snap, s.Spec, uses) {
			if s.Settings.Disabled || u.Name == "" || types[u.Kind] == nil {
				continue
			}
			if spec, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", u.Name); !ok || !slices.Contains(types[u.Kind], spec.Type) {
				locations[u.Name] = append(locations[u.Name], formatLocation(s.Name, u))
			}
		}
	}
	var problems []odb.Problem
	for _, name := range slices.Sorted(maps.Keys(locations)) {
		list := locations[name]
		if more := len(list) - maxLocations; more > 0 {
			list = append(list[:maxLocations], fmt.Sprintf("and %d more", more))
		}
		reason := "the connection does not exist, but code uses it: " + strings.Join(list, ", ") + "; create it or change the code"
		if spec, ok := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name); ok {
			reason = "the connection has type " + spec.Type + ", but code uses it as a different type: " + strings.Join(list, ", ") + "; change its type or the code"
		}
		problems = append(problems, odb.Problem{Kind: "outgoing", Name: name, Reason: reason, Code: healthapi.ConditionConnectionMissing})
	}
	return problems
}

func formatLocation(serviceName string, u service.Use) string {
	if u.File == "" {
		return fmt.Sprintf("service %s (conn.%s)", serviceName, u.Kind)
	}
	return fmt.Sprintf("service %s (conn.%s at %s:%d)", serviceName, u.Kind, u.File, u.Line)
}
