package file

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"sync"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// Download-once servers remove a file when it has been downloaded, which leaves the node with the
// only copy. A [tracker] records each download in advance, writes it to the disk, and then retains it
// in the ODB. A [picker] uploads it again; see reupload.go.

// tracked is an unsettled delivery of a [tracker].
type tracked struct {
	mu sync.Mutex
	claim
	gone    bool // the server has confirmed the removal
	unsaved bool // it must still be retained
	named   bool // its ID is final
	resend  bool // it is not delivered by Next
}

// lostFile is the fault of a file that neither the server, the ODB nor this node has.
func (t *tracker) lostFile(s staged) *service.Error {
	if s.Node != "" && s.Node != t.node {
		return service.Errorf(http.StatusGone, codeFile, "the server removed the file, and node %[1]s stopped before it had stored it in the ODB; "+
			"set the channel's nodes to %[1]s and resend this message, or else ask the sender to send it again", s.Node)
	}
	return service.Errorf(http.StatusGone, codeFile,
		"the server removed the file before the node had stored all of it; ask the sender to send it again, and discard this message")
}

// load obtains the content of a file from the ODB, the staging folder or the server. It reports
// false if the file has changed, or has vanished without being downloaded.
func (t *tracker) load(ctx context.Context, c *tracked) (bool, error) {
	r, isRetained := t.ledger.retainedFile(c.id)
	if r.Stored {
		c.onlyCopy = true
		return true, t.copyFrom(ctx, &c.claim, t.ledger.content(ctx, r))
	}
	interrupted := isRetained
	if !isRetained {
		r, interrupted = t.ledger.startedDownload(c.id)
	}
	if !interrupted {
		return t.fetch(ctx, c)
	}
	c.staged, c.gone, c.named = r.staged, r.Gone, c.named || isRetained
	local, err := t.staging.read(r.Copy)
	if err != nil {
		return false, err
	}
	if local != nil {
		t.attach(&c.claim, local)
		return t.afterDownload(ctx, c, true), nil
	}
	state, err := t.stateOf(ctx, c.Info)
	// A new version may be the next file, unless this node's own download of the old one has failed.
	replaced := state == fileChanged && (t.ledger.removes.Load() || r.Node != t.node)
	switch {
	case err != nil:
		return false, err
	case r.Gone || state == fileGone || replaced:
		c.markGone()
		c.fault = t.lostFile(r.staged)
		if !isRetained {
			err = t.ledger.retain(ctx, c.claim, true)
		}
		return true, err
	case isRetained:
		err = t.ledger.forget(ctx, r)
	}
	if err != nil || state == fileChanged {
		return false, err
	}
	return t.fetch(ctx, c)
}

// fetch downloads a file. It starts only after the ODB has recorded that, so that no file can
// vanish unnoticed.
func (t *tracker) fetch(ctx context.Context, c *tracked) (bool, error) {
	if !t.downloadsContent(c.Size) {
		return true, nil
	}
	download, err := t.downloader(c.Size, t.ledger.removes.Load())
	if err != nil {
		return false, err
	}
	if r, ok := t.ledger.startedDownload(c.id); !ok || r.Node != t.node {
		c.staged = staged{Node: t.node, Copy: rand.Text()}
		if err := t.ledger.startDownload(ctx, c.claim); err != nil {
			if !c.resend {
				t.queue = nil // the others would fail too
			}
			return false, fmt.Errorf("record the download in the ODB: %w", err)
		}
	}
	switch err := download(ctx, &c.claim); {
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil || c.local == nil: // the record remains, because the server may count the download as complete
		return err == nil, err
	}
	return t.afterDownload(ctx, c, false), nil
}

// abandon ends the download of a file that will not be delivered in this version.
func (t *tracker) abandon(ctx context.Context, c *tracked) error {
	c.local.free()
	// First, because the content can be a mix of two versions, and must not be resumed.
	t.staging.sweep(func(name string) bool { return name != c.staged.Copy })
	return t.ledger.cancelDownload(ctx, c.id)
}

// markGone notes that the server no longer has the file.
func (c *tracked) markGone() {
	if !c.named {
		c.Info = c.staged.removed(c.Info)
		c.id = messageID(c.Info)
	}
	c.gone, c.named = true, true
}

// afterDownload retains a file unless its server is known to have it. It reports false if the file
// has changed during the download. resumed means that an earlier source has downloaded it.
func (t *tracker) afterDownload(ctx context.Context, c *tracked, resumed bool) bool {
	state, err := t.stateOf(ctx, c.Info)
	_, isRetained := t.ledger.retainedFile(c.id)
	switch {
	case err != nil || isRetained:
	case state == fileGone:
		t.ledger.removes.Store(true)
		c.markGone()
	case state == fileIntact:
		t.ledger.removes.Store(false)
		return true
	case resumed || t.ledger.removes.Load(): // the name may already be in use again
		c.markGone()
	default:
		return false
	}
	c.onlyCopy, c.unsaved = true, true
	if t.save(context.WithoutCancel(ctx), c) != nil && !c.resend {
		t.queue = nil // download nothing more; the file itself is delivered from its local copy
	}
	return true
}

// save retains a file if that is still necessary.
func (t *tracker) save(ctx context.Context, c *tracked) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.unsaved {
		return nil
	}
	if err := t.ledger.retain(ctx, c.claim, c.gone); err != nil {
		err = fmt.Errorf("store the only copy of %s in the ODB: %w", c.Name, err)
		reason := fmt.Sprintf("cannot %v; check the ODB; the node keeps retrying and downloads no other file", err)
		t.reportStuck(c.id, connector.Stuck{Reason: reason, NeedsODB: isODBError(err)})
		return err
	}
	c.unsaved = false
	t.report(c.id, "")
	return nil
}

// secure retains a file that will be needed again, if its server has removed it by now.
func (t *tracker) secure(ctx context.Context, c *tracked) error {
	if err := t.save(ctx, c); err != nil { // first, because the server may not respond
		return err
	}
	if _, known := t.ledger.retainedFile(c.id); !known && t.downloads != nil && t.spec.Body != "none" {
		if _, err := t.system.Stat(ctx, c.Path); errors.Is(err, fs.ErrNotExist) {
			c.mu.Lock()
			c.gone, c.unsaved = true, true
			c.mu.Unlock()
		} else if err == nil {
			_ = t.ledger.cancelDownload(ctx, c.id) // otherwise the next source resumes it
		}
	}
	return t.save(ctx, c)
}

// eachOpen calls do for the deliveries that are not settled.
func (t *tracker) eachOpen(ctx context.Context, do func(context.Context, *tracked) error) (err error) {
	for c := range t.open.Range {
		if c, ok := c.(*tracked); ok {
			err = errors.Join(err, do(ctx, c))
		}
	}
	return err
}
