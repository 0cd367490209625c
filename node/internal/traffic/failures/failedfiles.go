package failures

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/peering/peer"
)

// FailedFiles returns a function that reports whether a file may still be among its channel's failed files.
// It asks the source, because the log lacks an old failure until [messagelog.Log.Adopt] has seen it. A channel that cannot
// be asked, such as a paused one, may have any file. Use the function for one pass, in one goroutine.
func (f *Manager) FailedFiles(ctx context.Context) func(channelID, messageID string) bool {
	unavailable := map[string]bool{}
	return func(channelID, messageID string) bool {
		channel, configured := f.log.FileChannel(channelID)
		if !configured || unavailable[channelID] {
			return true
		}
		messageID, _, _ = strings.Cut(messageID, "/restart-") // the suffix of a file whose batches started again
		req := sourceRequest{Action: actionCheck, Channel: channel, MessageID: messageID}
		if req.Channel == "" {
			return false
		}
		found, known := f.checkAllSources(ctx, req)
		unavailable[channelID] = !known
		return found || !known
	}
}

// checkAllSources asks every node, because each can have its own folder.
func (f *Manager) checkAllSources(ctx context.Context, req sourceRequest) (found, known bool) {
	ctx, cancel := context.WithTimeout(ctx, consumerNodeTimeout)
	defer cancel()
	local := func(ctx context.Context) (sourceResult, error) { return f.localSourceAction(ctx, req) }
	for _, r := range peer.AskAll(ctx, f.cfg.Nodes, sourcePath, req, local) {
		if r.Err != nil || r.Answer.Error != "" && !r.Answer.Standby {
			return false, false
		}
		found, known = found || r.Answer.Found, known || !r.Answer.Standby
	}
	return found, known
}
