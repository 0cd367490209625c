package channelview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/consumer"
)

// Files lists the unfinished files of a channel on all nodes. A node that cannot list them is named
// in the result's errors.
func (v View) Files(ctx context.Context, q connector.FileQuery) base.ChannelFiles {
	ctx, cancel := context.WithTimeout(ctx, consumer.ListTimeout+10*time.Second)
	defer cancel()
	own := func(ctx context.Context) (*base.ChannelFiles, error) { return v.ownFiles(ctx, q) }
	var out base.ChannelFiles
	var processing, waiting, failed []nodeList
	for _, r := range peer.AskAll(ctx, v.Nodes, filesPath, q, own) {
		switch node := r.Node.Name; {
		case r.Err != nil:
			out.Errors = append(out.Errors, fmt.Sprintf("node %s did not respond: %v", node, r.Err))
		case r.Answer == nil:
		case len(r.Answer.Errors) > 0:
			out.Errors = append(out.Errors, r.Answer.Errors...)
		default:
			for i := range r.Answer.Processing.Items {
				r.Answer.Processing.Items[i].Node = node
			}
			processing = append(processing, nodeList{node, r.Answer.Processing})
			waiting = append(waiting, nodeList{node, r.Answer.Waiting})
			failed = append(failed, nodeList{node, r.Answer.Failed})
		}
	}
	if len(waiting) == 0 && len(out.Errors) == 0 {
		out.Errors = []string{fmt.Sprintf("no node is consuming channel %s; signalbox consumers shows why", q.Channel)}
	}
	oldest := func(x, y base.ChannelFile) int {
		return cmp.Or(x.Modified.Compare(y.Modified), cmp.Compare(x.Name, y.Name))
	}
	out.Processing, out.Waiting = merge(processing, q.Limit, oldest), merge(waiting, q.Limit, oldest)
	out.Failed = merge(failed, q.Limit, func(x, y base.ChannelFile) int { return y.Failed.Compare(x.Failed) })
	return out
}

// ownFiles returns nil if this node is on standby.
func (v View) ownFiles(ctx context.Context, q connector.FileQuery) (*base.ChannelFiles, error) {
	files, err := v.Consumers.Files(ctx, q)
	if errors.Is(err, connector.ErrStandby) {
		return nil, nil
	}
	if err != nil {
		files.Errors = []string{err.Error()}
	}
	return &files, nil
}

type nodeList struct {
	node string
	base.FileList
}

// merge combines the lists of several nodes. Nodes that report the same file share a folder, so
// their totals count once.
func merge(lists []nodeList, limit int, order func(x, y base.ChannelFile) int) base.FileList {
	type identity struct {
		name, node, cid string
		size, modified  int64
	}
	out, index := base.FileList{Items: []base.ChannelFile{}}, map[identity]int{}
	for _, list := range lists {
		shared := false
		for _, f := range list.Items {
			id := identity{f.Name, f.Node, f.CID, f.Size, f.Modified.UnixNano()}
			if i, seen := index[id]; seen {
				shared = true
				out.Items[i].Node, out.Items[i].Error = f.Node, cmp.Or(out.Items[i].Error, f.Error)
				continue
			}
			if len(lists) > 1 {
				f.Node = cmp.Or(f.Node, list.node)
			}
			index[id], out.Items = len(out.Items), append(out.Items, f)
		}
		if !shared {
			out.Total += list.Total
		}
	}
	slices.SortStableFunc(out.Items, order)
	out.Total, out.Items = max(out.Total, len(out.Items)), out.Items[:min(len(out.Items), limit)]
	return out
}
