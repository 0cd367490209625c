package admin

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// unavailable makes the problem of a call that needs the ODB while it is away.
// Where the ODB is, and what its driver says, is for the log.
func unavailable(err error) *api.Problem {
	if full, ok := errors.AsType[*odb.Unwritable](err); ok {
		return endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "the ODB is not accepting changes: %s; nothing was changed", full.Why)
	}
	const goesOn = "; the node continues to serve its last known good configuration"
	detail := "the ODB is unreachable" + goesOn + ". Check the current state before retrying a change"
	if away, ok := errors.AsType[*odb.Away](err); ok {
		detail = "this request requires the ODB, which has been " + awayBecause(away) + "; nothing was changed" + goesOn
	}
	p := endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%s", detail)
	p.RetryAfter = 5 * time.Second
	return p
}

func knownAway(err error) bool {
	_, ok := errors.AsType[*odb.Away](err)
	return ok
}

func awayBecause(away *odb.Away) string {
	since := " since " + away.Since.UTC().Format(time.RFC3339)
	b, behind := errors.AsType[*odb.Behind](away.Err)
	switch {
	case behind && b.Missing != "":
		return "unavailable" + since + " because its file is missing"
	case behind:
		return "at revision " + strconv.FormatInt(b.At, 10) + since + ", behind revision " + strconv.FormatInt(b.Known, 10) + " of this node"
	}
	return "unavailable" + since
}
