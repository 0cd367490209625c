package channel

import (
	"context"
	"net/http"
	"strconv"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/service"
)

// serveBatched handles one message of the batch in x as an exchange of its own, so that limits, statistics and the
// message log are those of a single request. It shares the request's caller and correlation ID.
func (x *exchange) serveBatched(ctx context.Context, caller mcp.Caller, index int, message []byte) mcp.Response {
	one := x.beginBatched(index)
	defer one.end(ctx)
	var response mcp.Response
	if p := x.admitBatched(ctx, index); p != nil {
		response = mcp.NotExecuted(message, p.Status, p.Code, p.Detail)
	} else {
		response = one.serveMessage(ctx, &mcp.Request{HTTP: x.r, Body: message, Caller: caller, Call: &one.call})
	}
	one.status, one.in, one.out = response.Status, int64(len(message)), int64(len(response.Body))
	one.recordMCP(response)
	return response
}

// beginBatched returns the exchange of a message, which has the channel's whole timeout.
func (x *exchange) beginBatched(index int) *exchange {
	m, now := x.m, x.m.now()
	one := &exchange{m: m, e: x.e, w: x.w, r: x.r, start: now, admitted: now, user: x.user, info: x.info}
	one.noted = m.beginTrace(&one.trace, x.e.name, x.w, x.r, now)
	c := &one.call
	c.CID, c.Channel, c.User, c.HTTP = x.call.CID, x.call.Channel, x.call.User, &one.info
	c.Blobs, c.Exchange, c.Deadline = service.NewBlobs(m.spool), one.noted, now.Add(x.e.timeout)
	c.Identity = x.call.Identity
	c.Identity.ID += "/" + strconv.Itoa(index)
	if m.observer != nil {
		m.observer.ChannelStart(x.e.name)
	}
	return one
}

// admitBatched decides whether a message of the batch in x may start.
func (x *exchange) admitBatched(ctx context.Context, index int) *problem.Doc {
	if index == 0 { // it was admitted with the request
		return nil
	}
	if ctx.Err() != nil || x.m.now().After(x.call.Deadline) {
		return &problem.Doc{Status: http.StatusGatewayTimeout, Code: service.CodeTimeout, Detail: "the earlier messages of the batch have used up its time"}
	}
	if p := x.checkRate(); p != nil {
		return p
	}
	return x.checkPaused()
}
