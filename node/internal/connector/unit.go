package connector

import (
	"context"
	"time"

	"signalbox.internal/node/service"
)

// UnitPinger is a [Link] to several devices, each of which can be down on its own.
type UnitPinger interface {
	// PingUnit checks one device, and returns when it last responded. A repeated check can fail
	// without a request, so that it does not delay the other devices.
	PingUnit(ctx context.Context, unit int, repeated bool) (responded time.Time, err error)
}

// SuspectUnit records in an error that a unit of a [UnitPinger] has not responded, and returns the error.
func SuspectUnit(e *service.Error, unit int) *service.Error {
	details, ok := e.Details.(map[string]any)
	if !ok {
		details = map[string]any{}
	}
	details["unit"], e.Details = unit, details
	return e
}

// SuspectedUnit returns what [SuspectUnit] has recorded.
func SuspectedUnit(e *service.Error) (unit int, ok bool) {
	details, _ := e.Details.(map[string]any)
	unit, ok = details["unit"].(int)
	return unit, ok
}
