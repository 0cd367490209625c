package timeseriesadmin

import (
	"cmp"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/timeseriesapi"
)

// maxPoints limits the points of a time series.
const maxPoints = 1000

// queryOf validates an input and fills in its defaults.
func queryOf(in timeseriesapi.Input, now time.Time) (timeseriesapi.FiguresQuery, error) {
	err := cmp.Or(
		checkChoice("scope", in.Scope, "service", "channel", "outgoing", "node"),
		checkChoice("compare", in.Compare, "before", "day", "week", "year"),
		checkChoice("by", in.By, "time", "count", "failed", "slowest", "name"),
		checkMaximum("points", in.Points, maxPoints),
		checkMaximum("limit", in.Limit, math.MaxInt32),
	)
	if err != nil {
		return timeseriesapi.FiguresQuery{}, err
	}
	q := timeseriesapi.FiguresQuery{
		Scope:   cmp.Or(in.Scope, "service"),
		Name:    in.Name,
		From:    in.From,
		To:      in.To,
		Points:  int(in.Points),
		Compare: in.Compare,
		By:      cmp.Or(in.By, "time"),
		Limit:   int(in.Limit),
	}
	if q.To.IsZero() || q.To.After(now) {
		q.To = now
	}
	if q.From.IsZero() {
		q.From = q.To.Add(-time.Hour)
	}
	if !q.From.Before(q.To) {
		return q, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "from (%s) must be before %s", q.From.Format(time.RFC3339), q.To.Format(time.RFC3339))
	}
	return q, nil
}

// checkChoice accepts an empty value too.
func checkChoice(name, value string, choices ...string) error {
	if value != "" && !slices.Contains(choices, value) {
		return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter %s %.50q; expected one of %s", name, value, strings.Join(choices, ", "))
	}
	return nil
}

func checkMaximum(name string, value, maximum int64) error {
	if value > maximum {
		return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "%s %d exceeds the maximum of %d", name, value, maximum)
	}
	return nil
}
