package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"signalbox.internal/node/internal/connector"
)

// A receipt is an empty folder next to a claimed file, which exists while a node has a staged copy.
// A node that adopts the file removes it. A receipt without its file therefore means that the
// server has removed the file.
const receiptSuffix = ".signalbox-copy"

// supportsReceipts reports whether the server stores and removes empty folders. It tests that once.
func (p *picker) supportsReceipts(ctx context.Context) bool {
	r := &p.reuploads
	r.receiptTest.Lock()
	defer r.receiptTest.Unlock()
	if r.receiptsTested || p.inPlace {
		return r.receipts
	}
	test := path.Join(p.work, "signalbox-folder-test")
	err := p.system.MakeFolder(ctx, test)
	if err == nil {
		_, err = p.system.Stat(ctx, test)
	}
	if err == nil {
		err = p.system.Remove(ctx, test)
	}
	r.receipts, r.receiptsTested = err == nil, !fatal(ctx, err)
	return r.receipts
}

// createReceipt reports whether the file is known to have a receipt. It can also have one after a
// failure, because the server's response can be lost.
func (p *picker) createReceipt(ctx context.Context, c *claim) bool {
	c.receipt = p.supportsReceipts(ctx)
	return c.receipt && p.system.MakeFolder(ctx, c.Path+receiptSuffix) == nil
}

// removeReceipt returns only a failure of the connection, because the receipt need not exist.
func (p *picker) removeReceipt(ctx context.Context, file string) error {
	if p.downloads == nil {
		return nil
	}
	if err := p.system.Remove(ctx, file+receiptSuffix); fatal(ctx, err) {
		return err
	}
	return nil
}

// wasAdopted reports whether another node is known to have taken over the file of a staged copy.
func (p *picker) wasAdopted(ctx context.Context, s stagedClaim) (bool, error) {
	if !s.Receipt {
		return false, nil
	}
	_, err := p.system.Stat(ctx, s.Path+receiptSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return false, err
}

// removedClaims reports the files of another node's work folder that only that node still has.
func (p *picker) removedClaims(ctx context.Context, node, folder string) (stuck []connector.Stuck) {
	if p.downloads == nil {
		return nil
	}
	listing, err := p.system.List(ctx, folder)
	if err != nil { // the folder need not exist
		return nil
	}
	present := map[string]bool{}
	for _, f := range listing {
		present[f.Name] = true
	}
	for _, f := range listing {
		if name, ok := strings.CutSuffix(f.Name, receiptSuffix); ok && !present[name] {
			stuck = append(stuck, connector.Stuck{Reason: fmt.Sprintf(
				"the server removed %s while node %s was processing it; set the channel's nodes to %s, which delivers its copy; if that node will not return, ask for the file again and delete %s",
				name, node, node, path.Join(folder, f.Name))})
		}
	}
	return stuck
}
