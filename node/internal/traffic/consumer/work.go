package consumer

import (
	"context"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// isLive reports whether the channel's messages cannot wait at their source.
func (cr *channelRunner) isLive() bool { return cr.listens || cr.poller != nil }

// whileAccepting calls consume whenever the node accepts work, until ctx is canceled. The channel is listed
// as running work until consume returns, because a source may store its acknowledgements only when it closes.
func (cr *channelRunner) whileAccepting(ctx context.Context, consume func(active context.Context)) {
	accepting, accepts := &cr.m.accepting, cr.m.cfg.AcceptsWork
	if cr.isLive() {
		accepting, accepts = &cr.m.acceptingLive, cr.m.cfg.AcceptsLiveWork
	}
	for ctx.Err() == nil {
		active, exit, opened := accepting.enter(ctx, errNotAcceptingWork)
		if opened != nil {
			cr.setPaused(errNotAcceptingWork)
			select {
			case <-opened:
			case <-ctx.Done():
			}
			continue
		}
		task := cr.m.cfg.Work.Begin(&service.Task{Kind: base.WorkSource, Name: cr.channel.Name, Live: cr.isLive()})
		if accepts() {
			consume(active)
		} else { // the gate closes at the next poll
			backoff.Sleep(active, pollEvery)
		}
		task.End()
		exit()
	}
}

// beginTask lists a message as running work. The caller ends the task when the message is settled.
func (s *session) beginTask(h *heldMessage) *service.Task {
	if s.m.cfg.Work == nil {
		return nil
	}
	h.task = service.Task{Kind: base.WorkMessage, Name: s.channel.Name, Service: s.channel.S.Service, Live: s.isLive()}
	switch {
	case s.isFile():
		h.task.Kind, h.task.Detail = base.WorkFile, fileNameOf(h)
	case s.channel.S.Transport == odb.TransportHTTP:
		h.task.Kind = base.WorkAsyncRequest
	}
	return s.m.cfg.Work.Begin(&h.task)
}

func fileNameOf(h *heldMessage) string {
	file, _ := h.Meta["file"].(map[string]any)
	name, _ := file["name"].(string)
	return name
}
