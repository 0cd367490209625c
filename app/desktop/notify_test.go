package desktop

import (
	"slices"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/node/wire/alertapi"
)

func TestIncidentNotifications(t *testing.T) {
	t.Parallel()
	s := settings{Texts: map[string]string{"window.resolved": "Alarm auf {name} behoben"}}
	got := s.incidentNotifications(app.Incidents{
		ClusterID: "c1", ClusterName: "Plant {n}",
		Fired:    []alertapi.Alert{{Message: "erp is down"}, {Message: "<b>crm</b> is down"}},
		Resolved: []alertapi.Alert{{Message: "job nightly failed"}},
		Todo:     []string{"orders.ship"},
	})
	want := []notification{
		{"c1", "2 alerts on Plant {n}", plain("erp is down\n<b>crm</b> is down")},
		{"c1", "Alarm auf Plant {n} behoben", "job nightly failed"},
		{"c1", "New to-do item on Plant {n}", "orders.ship"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
