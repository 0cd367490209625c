package file

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"
)

// caseMark precedes the hash in the name of an alternative work folder. No channel name contains it.
const caseMark = "~"

// claimsFolder returns the channel's folder in a node's work folder; it need not exist. Where the file system
// ignores case, the plain name can belong to another channel, and this one adds a hash of its name.
// shared reports that this applies to either of them.
func (p *picker) claimsFolder(ctx context.Context, node string) (folder string, shared bool, err error) {
	parent := path.Join(workFolder, node)
	entries, err := p.system.List(ctx, parent)
	if fatal(ctx, err) {
		return "", false, err
	}
	alternative := fmt.Sprintf("%s%s%.4x", p.channel, caseMark, sha256.Sum256([]byte(p.channel)))
	own, foreign := false, false
	for _, e := range entries {
		switch channel, _, marked := strings.Cut(e.Name, caseMark); {
		case e.Name == alternative:
			return path.Join(parent, alternative), true, nil
		case !strings.EqualFold(channel, p.channel):
		case marked:
			shared = true
		case channel == p.channel:
			own = true
		default:
			foreign = true
		}
	}
	if foreign && !own {
		return path.Join(parent, alternative), true, nil
	}
	return path.Join(parent, p.channel), shared, nil
}

// separateWorkFolder switches to the alternative work folder if creating the plain one found another channel's.
func (p *picker) separateWorkFolder(ctx context.Context) error {
	if p.inPlace {
		return nil
	}
	if err := p.checkNodeFolder(ctx); err != nil {
		return err
	}
	folder, _, err := p.claimsFolder(ctx, p.node)
	if err != nil || folder == p.work {
		return err
	}
	p.work = folder
	return p.system.MakeFolder(ctx, folder)
}

// checkNodeFolder returns an error if this node's work folder is that of another member.
func (p *picker) checkNodeFolder(ctx context.Context) error {
	nodes, err := p.system.List(ctx, workFolder)
	if fatal(ctx, err) {
		return err
	}
	if slices.ContainsFunc(nodes, func(f Info) bool { return f.Name == p.node }) {
		return nil
	}
	for _, other := range nodes {
		if strings.EqualFold(other.Name, p.node) && p.left != nil && !p.left(other.Name) {
			return fmt.Errorf("node %s uses it, because this file system ignores case; give one of the nodes another name", other.Name)
		}
	}
	return nil
}
