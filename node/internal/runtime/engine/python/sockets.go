package python

import (
	"context"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/socketwatch"
	"signalbox.internal/node/service"
)

// The flags in the head of a frame that ends a call.
const (
	flagSocket   = "s" // the call may have used a socket
	flagUncaught = "u" // its error is not one that the service's code has raised deliberately
)

// watchFlag is not empty for the calls whose worker must report [flagSocket].
func watchFlag(ctx context.Context, c *service.Call) string {
	if socketwatch.Of(ctx) == nil && !invokedInOnce(c) {
		return ""
	}
	return flagSocket
}

// invokedInOnce reports whether c is part of the work of a caller's ctx.once.
func invokedInOnce(c *service.Call) bool { return c.Nested() && outcomes.Of(c).InOnce() }

// noteSockets counts the sockets of a workflow step or an MCP tool as an effect if the call has ended with an
// uncaught exception. It is then not repeated automatically. Within ctx.once, they always count.
func noteSockets(ctx context.Context, c *service.Call, flags string, err error) {
	if strings.Contains(flags, flagSocket) && invokedInOnce(c) {
		c.NoteEffect()
	}
	watch := socketwatch.Of(ctx)
	if watch == nil {
		return
	}
	if strings.Contains(flags, flagSocket) {
		watch.Note()
	}
	switch {
	case !watch.Used(), !strings.Contains(flags, flagUncaught):
	case service.AsError(err).HTTPStatus() < http.StatusInternalServerError: // it passes on a rejection
		c.NoteEffect()
	default:
		c.NoteUnknownEffect()
	}
}
