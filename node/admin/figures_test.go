package admin_test

import (
	"net/http"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// What is asked reaches those who count, with what is usual filled in.
func TestFiguresQuery(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	view := r.as(t, odb.Viewer)
	at := time.Date(2026, 3, 29, 1, 0, 0, 0, time.UTC)
	all := timeseriesapi.FiguresQuery{
		Scope: "outgoing", Name: "a b&c", From: at, To: at.Add(time.Hour), Points: 24, Compare: "week", By: "slowest", Limit: 3,
	}
	must2(view.Figures(t.Context(), all))(t)
	if got := *r.asked.Load(); got != all {
		t.Errorf("asked %+v, it got %+v", all, got)
	}
	out := must2(view.Figures(t.Context(), timeseriesapi.FiguresQuery{}))(t)
	got := *r.asked.Load()
	if got.Scope != "service" || got.By != "time" || got.To.Sub(got.From) != time.Hour || time.Since(got.To) > time.Minute || out.Items == nil {
		t.Errorf("asked for nothing special, it got %+v and answered %+v", got, out)
	}
	for _, query := range []string{
		"scope=servcie", "by=size", "compare=month", "points=1001", "limit=-1", "from=someday", "to=5",
		"from=2026-03-29T01:00:00Z&to=2026-03-29T01:00:00Z", "from=2999-01-01T00:00:00Z",
	} {
		if got := r.call(t, "GET", api.Prefix+"/figures?"+query, ""); got.status != http.StatusBadRequest {
			t.Errorf("%s: %d %s", query, got.status, got.body)
		}
	}
}
