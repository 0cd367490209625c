package opcua

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

type mapCursor map[string][]byte

func (c mapCursor) Load(context.Context) (map[string][]byte, error) { return c, nil }

func (c mapCursor) Save(_ context.Context, entries map[string][]byte) error {
	maps.Copy(c, entries)
	return nil
}

func TestRenumberedNamespaces(t *testing.T) {
	t.Parallel()
	newNode := func() *readings.Queue {
		channel := connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: new(odb.ChannelSpec)}}
		q := readings.Start(t.Context(), channel, slog.New(slog.DiscardHandler), func(context.Context, *readings.Queue) {})
		t.Cleanup(func() { q.Close() })
		return q
	}
	a, b, shared := newNode(), newNode(), mapCursor{}
	for _, step := range []struct {
		name                 string
		queue                *readings.Queue
		cursor               connector.Cursor
		id, namespaces, want string
	}{
		{"first", a, shared, "ns=2;i=7", "ua own plant", "ns=2;i=7"},
		{"without the ODB", a, nil, "ns=2;i=7", "ua own added plant", "ns=3;i=7"},
		{"takeover", b, shared, "ns=2;i=7", "ua own added plant", "ns=3;i=7"},
		{"namespace removed", b, shared, "ns=2;i=7", "ua own added", "i=0"},
		{"edited", b, shared, "ns=1;i=7", "ua own", "ns=1;i=7"},
		{"host renamed", b, shared, "ns=1;i=7", "ua renamed", "ns=1;i=7"},
	} {
		n, _ := parseNode(step.id)
		s := subscriber{link: &link{connectionSettings: new(connectionSettings)}, queue: step.queue, cursor: step.cursor, variables: []variable{{node: n, name: "v"}}}
		namespaces := strings.Fields(step.namespaces)
		s.pinNamespaces(t.Context(), namespaces)
		if got := s.variables[0].in(namespaces).String(); got != step.want || (s.renumbered == "") != (got == step.id) {
			t.Errorf("%s: got %s with the problem %q, want %s", step.name, got, s.renumbered, step.want)
		}
	}
}
