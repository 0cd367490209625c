package nodetest

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/problem"
)

func TestLoadExcusesNodeFailedOnlyAroundAKill(t *testing.T) {
	sent := time.Now()
	for name, c := range map[string]struct {
		code     string
		lastKill *time.Time
		excused  bool
	}{
		"kill during the request": {"node_failed", new(sent.Add(5 * time.Second)), true},
		"kill just before":        {"node_failed", new(sent.Add(-time.Second)), true},
		"kill long before":        {"node_failed", new(sent.Add(-killNoticedWithin)), false},
		"no kill":                 {"node_failed", nil, false},
		"another cause":           {"bad_gateway", &sent, false},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				problem.Write(w, r, problem.Doc{Status: http.StatusBadGateway, Code: c.code})
			}))
			defer server.Close()
			b := &Box{fleet: &Fleet{}}
			b.address.Store(&server.URL)
			err := new(Load).ask(t.Context(), server.Client(), b)
			if got := forwardedToKilledNode(err, sent, c.lastKill); got != c.excused {
				t.Errorf("excused = %v, want %v, for %v", got, c.excused, err)
			}
		})
	}
}
