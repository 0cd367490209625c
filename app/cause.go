package app

import (
	"errors"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
)

// causeOf returns why a cluster was not reached, or nil if that is not known. Some failures have
// another remedy for a cluster than for a connection.
func causeOf(err error) *base.Cause {
	if foreign, ok := errors.AsType[*foreignAuthorityError](err); ok {
		if foreign.got == "" {
			return base.NewCause(base.CauseNotControlPort)
		}
		return base.NewCause(base.CauseOtherCluster)
	}
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "" {
		return base.NewCause(base.CauseNotControlPort)
	}
	cause := failure.Classify(err)
	switch {
	case cause.Is(base.CauseTLSNotOffered), cause.Is(base.CauseTLSFailed):
		return base.NewCause(base.CauseNotControlPort)
	case cause.Is(base.CauseConnectionRefused):
		return base.NewCause(base.CauseNodeNotListening)
	}
	return cause
}
