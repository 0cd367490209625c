package admin

import (
	"context"
	"strings"

	"signalbox.internal/odb"
)

// bufferRecorder is an optional method of [Health].
type bufferRecorder interface {
	RecordBuffers(ctx context.Context, leases odb.Leases, node string) (lost []string, err error)
}

// recordBuffers records the readings that the removal of a node loses, and returns them as attributes for
// the audit log. It never prevents the removal, because the host may be dead or stolen.
func (a *API) recordBuffers(ctx context.Context, node string) (attrs []any) {
	recorder, ok := a.cfg.Health.(bufferRecorder)
	if !ok {
		return nil
	}
	lost, err := recorder.RecordBuffers(ctx, a.cfg.Store, node)
	if len(lost) > 0 {
		attrs = append(attrs, "readings", strings.Join(lost, "; "))
	}
	if err != nil {
		attrs = append(attrs, "error", err.Error())
	}
	return attrs
}
