package file

import (
	"context"
	"path"
)

// adoptOrphans moves the claims of nodes that cannot continue them into this node's work folder.
// These are the nodes that have left the cluster, or all others if this one is the only consumer.
// A file that cannot be moved now is tried again at the next poll.
func (p *picker) adoptOrphans(ctx context.Context) error {
	alone := p.isOnlyConsumer()
	if p.inPlace || p.left == nil && !alone {
		return nil
	}
	nodes, err := p.system.List(ctx, workFolder)
	if fatal(ctx, err) {
		return err
	}
	for _, node := range nodes {
		removed := p.left != nil && p.left(node.Name)
		other := node.Name != p.node && node.Folder && !node.Link
		if !other || !removed && !alone {
			continue
		}
		folder, _, err := p.claimsFolder(ctx, node.Name)
		if err != nil {
			return err
		}
		if err := p.adopt(ctx, folder); fatal(ctx, err) {
			return err
		}
		if removed { // both fail unless the folder is empty
			_ = p.system.Remove(ctx, folder)
			_ = p.system.Remove(ctx, path.Dir(folder))
		}
	}
	return nil
}

// isOnlyConsumer reports whether no other node can be processing a file. A node of the previous release
// polls without the lease that the default of file.oldest_first requires.
func (p *picker) isOnlyConsumer() bool {
	if p.spec.Nodes == "all" && p.upgrading != nil && p.upgrading() {
		return false
	}
	return p.exclusive
}

func (p *picker) adopt(ctx context.Context, folder string) error {
	files, err := p.files(ctx, folder)
	for _, f := range files {
		if !p.hold(f.Name) {
			continue
		}
		err := p.removeReceipt(ctx, f.Path)
		if err == nil {
			err = p.moveToWork(ctx, f.Path, f.Name)
		}
		p.release(f.Name)
		if fatal(ctx, err) {
			return err
		}
	}
	return err
}
