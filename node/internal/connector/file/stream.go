package file

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"signalbox.internal/node/internal/connector"
)

// The folders of channels with file.batch.
const (
	progressFolder = "progress" // progress/CHANNEL has a journal for each unfinished file
	rejectedFolder = "rejected" // has the reports of rejected records
)

// Journals is a [System] whose files can be updated in place. On others, journals are [segmented].
type Journals interface {
	// OpenJournal opens a file for reading and writing, and creates it if necessary.
	OpenJournal(ctx context.Context, name string) (connector.Journal, error)
}

// derivedName names a file that belongs to one message: NAME.HASH followed by suffix.
func (p *picker) derivedName(id, suffix string) string {
	sum := sha256.Sum256([]byte(p.channel + "/" + id))
	suffix = fmt.Sprintf(".%x%s", sum[:6], suffix)
	return truncate(originalName(id), maxName-len(suffix)) + suffix
}

// journalPath is outside the node's work folder, so that any node can continue a file.
func (p *picker) journalPath(id, suffix string) string {
	return path.Join(progressFolder, p.channel, p.derivedName(id, ".journal"+suffix))
}

func (p *picker) segments(id string) segments {
	return fileSegments{p.system, func(suffix string) string { return p.journalPath(id, suffix) }}
}

var errReplaced = errors.New("the file was changed while it was being processed")

func (p *poller) stream(c claim) *connector.Stream {
	return &connector.Stream{
		// In place, only an interruption leaves a finished journal for the same ID.
		Name: c.Name, Size: c.Size, Interrupted: c.interrupted || c.inPlace,
		Open: func(ctx context.Context) (connector.Content, error) {
			f, err := p.system.Open(ctx, c.Path)
			if err == nil && c.inPlace && !same(c.Info, f.Info()) {
				return nil, errors.Join(errReplaced, f.Close())
			}
			return f, err
		},
	}
}

// addProgress lets a stream store its journal and its rejected records in the channel's folder.
func (p *picker) addProgress(d *connector.Delivery) {
	if d.Stream == nil {
		return
	}
	id := d.ID
	d.Stream.Journal = func(ctx context.Context) (connector.Journal, error) {
		journals, ok := p.system.(Journals)
		if !ok {
			return newSegmented(ctx, p.segments(id)), nil
		}
		name := p.journalPath(id, "")
		if err := p.system.MakeFolder(ctx, path.Dir(name)); err != nil {
			return nil, err
		}
		return journals.OpenJournal(ctx, name)
	}
	d.Stream.Rejects = func(ctx context.Context, report io.Reader) (string, error) {
		name := path.Join(rejectedFolder, p.derivedName(id, ".csv"))
		_, err := writeStream(ctx, p.system, name, report, true)
		return name, err
	}
}

// dropJournal removes the journal of a message that will not be continued.
func (p *picker) dropJournal(ctx context.Context, id string) error {
	if p.spec.File.Batch == 0 {
		return nil
	}
	if _, ok := p.system.(Journals); !ok {
		return removeSegments(ctx, p.segments(id), 0)
	}
	if err := p.system.Remove(ctx, p.journalPath(id, "")); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
