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

// Journals is a [System] whose files can be updated in place, which file.batch requires.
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
func (p *picker) journalPath(id string) string {
	return path.Join(progressFolder, p.channel, p.derivedName(id, ".journal"))
}

func (p *picker) stream(c claim) *connector.Stream {
	return &connector.Stream{
		Name: c.Name, Size: c.Size, Interrupted: c.interrupted,
		Open: func(ctx context.Context) (connector.Content, error) {
			return p.system.Open(ctx, c.Path)
		},
		Journal: func(ctx context.Context) (connector.Journal, error) {
			journals, ok := p.system.(Journals)
			if !ok {
				return nil, errors.New("this connection type does not support file.batch")
			}
			name := p.journalPath(c.id)
			if err := p.system.MakeFolder(ctx, path.Dir(name)); err != nil {
				return nil, err
			}
			return journals.OpenJournal(ctx, name)
		},
		Rejects: func(ctx context.Context, report io.Reader) (string, error) {
			name := path.Join(rejectedFolder, p.derivedName(c.id, ".csv"))
			_, err := writeStream(ctx, p.system, name, report, true)
			return name, err
		},
	}
}

// dropJournal removes the journal of a message that will not be continued.
func (p *picker) dropJournal(ctx context.Context, id string) error {
	if p.spec.File.Batch == 0 {
		return nil
	}
	if err := p.system.Remove(ctx, p.journalPath(id)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
