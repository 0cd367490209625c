package outgoing

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// CheckUse checks u, a reference to a connection in a service's code. It returns an error text if the
// connection does not exist or has the wrong type, and "" if it is usable or u refers to no connection.
func (m *Manager) CheckUse(snap *odb.Snapshot, u service.Use) string {
	var types []string
	for name, op := range m.operations {
		if group, _, _ := strings.Cut(name, "."); group == u.Kind {
			types = append(types, op.types...)
		}
	}
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", u.Name)
	switch {
	case u.Name == "" || types == nil:
		return ""
	case !found:
		return fmt.Sprintf("the connection %q does not exist; create it or correct the name", u.Name)
	case !slices.Contains(types, spec.Type):
		return fmt.Sprintf("the connection %q has type %s, which conn.%s cannot use", u.Name, spec.Type, u.Kind)
	}
	return ""
}
