package otlp

import (
	"cmp"

	common "go.opentelemetry.io/proto/otlp/common/v1"

	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// databaseSystems maps database driver names to values of the db.system.name attribute. Drivers whose
// name is already the right value are omitted.
var databaseSystems = map[string]string{"postgres": "postgresql", "oracle": "oracle.db", "sqlserver": "microsoft.sql_server"}

// clientAttributes returns the attributes by which OpenTelemetry's semantic conventions identify
// the remote system of an outgoing call. Paths, queries and statements are never exported.
func clientAttributes(s *trace.Span) []*common.KeyValue {
	if s.Kind != trace.Outgoing {
		return nil
	}
	p := cmp.Or(s.Peer, &trace.Peer{})
	all := attributes([][2]string{
		{"peer.service", s.Name},
		{"server.address", p.Host},
		{"http.request.method", textlimit.Bytes(s.Method, maxTextLen)},
		{"db.system.name", cmp.Or(databaseSystems[p.Driver], p.Driver)},
		{"db.namespace", p.Database},
	})
	if p.Port != 0 {
		all = append(all, intAttribute("server.port", p.Port))
	}
	return all
}
