package file

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// maxDoneFolders is how many days of the done folder one listing reads.
const maxDoneFolders = 400

// stampSuffix matches what [stampedAt] has inserted into a name.
var stampSuffix = regexp.MustCompile(`-\d{6}\.\d{9}(\.[^./]*)?$`)

func subscriptionOf(spec *odb.ChannelSpec) connector.Subscription {
	return connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: spec}}
}

// Processed lists at most limit files in the done folder that match a channel's pattern, newest first. Their
// Name is the path at which the sender had put them. It changes nothing.
func Processed(ctx context.Context, s System, spec *odb.ChannelSpec, limit int) ([]Info, error) {
	return archived(ctx, s, spec, doneFolder, limit)
}

// Discarded is like [Processed], for the failed files that an operator has discarded.
func Discarded(ctx context.Context, s System, spec *odb.ChannelSpec, limit int) ([]Info, error) {
	return archived(ctx, s, spec, discardedFolder, limit)
}

func archived(ctx context.Context, s System, spec *odb.ChannelSpec, folder string, limit int) ([]Info, error) {
	p, err := newPoller(s, subscriptionOf(spec))
	if err != nil {
		return nil, err
	}
	days, err := s.List(ctx, folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrIncomplete) {
		return nil, fmt.Errorf("list folder %s: %w", folder, err)
	}
	days = slices.DeleteFunc(days, func(day Info) bool {
		_, err := time.Parse(time.DateOnly, day.Name)
		return err != nil || !day.Folder || day.Link
	})
	slices.SortFunc(days, func(x, y Info) int { return byName(y, x) })
	var all []Info
	for _, day := range days[:min(len(days), maxDoneFolders)] {
		files, err := p.processedOn(ctx, path.Join(folder, day.Name))
		if err != nil {
			return nil, err
		}
		if all = append(all, files...); len(all) >= limit {
			return all[:limit], nil
		}
	}
	return all, nil
}

// processedOn lists the channel's files in one day's folder, newest first.
func (p *poller) processedOn(ctx context.Context, folder string) (files []Info, err error) {
	w := treeWalk{system: p.system}
	if err := w.visit(ctx, folder, p.spec.File.Subfolders); err != nil {
		return nil, err
	}
	if len(w.files) == 0 && w.problem != "" {
		return nil, errors.New(w.problem)
	}
	for _, f := range w.files {
		f.Name = stampSuffix.ReplaceAllString(strings.TrimPrefix(f.Path, folder+"/"), "$1")
		if p.picksUp(f.Name) {
			files = append(files, f)
		}
	}
	slices.SortFunc(files, func(x, y Info) int { return byModified(y, x) })
	return files, nil
}

// picksUp reports whether the channel reads a file that its sender puts at a path.
func (p *poller) picksUp(file string) bool {
	name := path.Base(file)
	return strings.Count(file, "/") <= p.spec.File.Subfolders && p.pattern.Match(DecodeName(name)) && !ignored(name) && !p.marker.matches(name)
}

// Consumers returns the names of the nodes that have consumed files from a folder.
func Consumers(ctx context.Context, s System) (nodes []string, err error) {
	entries, err := s.List(ctx, workFolder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if e.Folder {
			nodes = append(nodes, e.Name)
		}
	}
	slices.Sort(nodes)
	return nodes, err
}

// Redelivery returns the delivery that a channel would create for a file from [Processed] with the given content.
// It has a fault if the channel would not pick up the file. It cannot be settled.
func Redelivery(ctx context.Context, spec *odb.ChannelSpec, f Info, content []byte) (*connector.Delivery, error) {
	p, err := newPoller(nil, subscriptionOf(spec))
	if err != nil {
		return nil, err
	}
	c := &claim{Info: f, local: &localCopy{SectionReader: io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))}}
	if !p.picksUp(f.Name) {
		c.fault = service.Errorf(http.StatusBadRequest, codeFile, "the channel does not pick up this file; check file.pattern and file.subfolders")
	}
	if spec.File.Subfolders > 0 {
		c.Name = flatName(f.Name)
	}
	c.id = messageID(c.Info)
	return p.read(ctx, c)
}
