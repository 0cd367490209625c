package file

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"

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

func (p *poller) stream(c *claim) *connector.Stream {
	// In place, only an interruption leaves a finished journal for the same ID.
	s := &connector.Stream{Name: path.Base(p.pathOf(c.Name)), Size: c.size(), Interrupted: c.interrupted || c.inPlace, IsPart: partSuffix.MatchString(c.Name)}
	s.Remote = p.downloads != nil && c.local == nil
	var late *localCopy // made after an attempt has shown that the listed size is wrong
	s.Open = func(ctx context.Context) (connector.Content, error) {
		c := *c
		c.local = cmp.Or(c.local, late)
		if c.local == nil && p.downloads != nil && p.downloads.wrongSizes.Load() {
			if err := p.download(ctx, &c); err != nil {
				return nil, err
			}
			if c.fault != nil {
				return nil, c.fault
			}
			late, s.Size = c.local, c.size()
		}
		return p.open(ctx, c)
	}
	return s
}

// open opens the content of a claim, unless its sender has replaced it.
func (p *poller) open(ctx context.Context, c claim) (connector.Content, error) {
	if c.local != nil {
		if c.inPlace && !c.onlyCopy {
			if state, err := p.stateOf(ctx, c.Info); err == nil && state == fileChanged {
				return nil, errReplaced
			}
		}
		return c.local, nil
	}
	f, err := p.system.Open(ctx, c.Path)
	if err != nil {
		return nil, err
	}
	if c.inPlace && !same(c.Info, f.Info()) {
		if intact, err := p.unchanged(ctx, c.Info); !intact {
			return nil, errors.Join(cmp.Or(err, errReplaced), f.Close())
		}
	}
	if p.downloads != nil {
		return sizeChecked{f, c.Size, p.downloads}, nil
	}
	return f, nil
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
	d.Stream.FailPart = func(ctx context.Context, part connector.Part, describe func(*connector.Delivery) []byte) error {
		key := fmt.Sprintf("%s/%s/%x", id, part.Document, sha256.Sum256(part.Content))
		return p.failPart(ctx, p.derivedName(key, fmt.Sprintf(".%d.hl7", part.Number)), part, describe)
	}
}

// partSuffix matches the names that FailPart generates.
var partSuffix = regexp.MustCompile(`\.[0-9a-f]{12}\.\d+\.hl7$`)

// failPart creates a file in the failed folder, unless it exists, and writes its error record.
func (p *picker) failPart(ctx context.Context, name string, part connector.Part, describe func(*connector.Delivery) []byte) error {
	var earlier record // has the ID that the file had before any edit
	f, err := p.system.Stat(ctx, failedPath(name))
	if err == nil {
		earlier, _ = p.readRecord(ctx, name) // a crash can leave a file without one
	} else if errors.Is(err, fs.ErrNotExist) {
		if part.Stored {
			return nil
		}
		if _, err = writeWhole(ctx, p.system, failedPath(name), part.Content, true); err == nil {
			f, err = p.system.Stat(ctx, failedPath(name))
		}
	}
	if err != nil {
		return err
	}
	reason := describe(&connector.Delivery{ID: cmp.Or(earlier.Message, messageID(f)), Meta: p.metaOf(f, f.Size)})
	if reason == nil {
		return nil
	}
	_, err = writeWhole(ctx, p.system, failedPath(reasonName(name)), reason, true)
	return err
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
