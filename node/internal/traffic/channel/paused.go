package channel

import (
	"net/http"
	"time"

	"signalbox.internal/node/internal/platform/problem"
)

// checkPaused rejects a request to a channel that is paused or waits for a decision after a restore, unless the channel
// stores it for later.
func (x *exchange) checkPaused() *problem.Doc {
	if x.e.spec.Async {
		return nil
	}
	if control := x.m.routes.Load().controls[x.e.id]; !control.Paused && !control.Restored.Source {
		return nil
	}
	return &problem.Doc{Status: http.StatusServiceUnavailable, Code: codeNoService, Detail: "the channel is paused; try again later", RetryAfter: time.Minute}
}
