// Package folder is the connector for folders of the box: what outgoing definitions of
// type "folder" lead to. Its operations are those of node/internal/connector/file.
//
// No path leaves the folders that the node's settings name, whatever links are in them.
package folder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// Connector opens folders.
type Connector struct {
	Own   string   // the node's own folder for files, where relative paths begin; made when missing
	Roots []string // others that definitions may use; absolute
	Node  string   // name of the node, for the files that it works on
}

// Type implements [connector.Connector].
func (Connector) Type() string { return "folder" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "file" }

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{Target: func(spec *odb.OutgoingSpec) string { return spec.Folder.Root }}
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation { return file.Operations() }

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	l, err := c.resolve(spec, h)
	if err != nil {
		return nil, err
	}
	if !filepath.IsAbs(filepath.FromSlash(spec.Folder.Root)) {
		if folder, err := l.open(); err == nil { // people find it at once; else its use says why not
			_ = folder.Close()
		}
	}
	return l, nil
}

// Test implements [connector.Tester]. It does not create the folder.
func (c Connector) Test(ctx context.Context, spec *odb.OutgoingSpec, h connector.Host) (note string, err error) {
	l, err := c.resolve(spec, h)
	if err != nil {
		return "", connector.AtStep(connector.StepSettings, err)
	}
	creates := l.own
	l.own = false
	if err = l.Ping(ctx); creates && errors.Is(err, fs.ErrNotExist) {
		return "The folder does not exist yet. It is created when you save the connection.", nil
	}
	return "", err
}

// resolve finds the allowed root of a folder, without accessing the disk.
func (c Connector) resolve(spec *odb.OutgoingSpec, h connector.Host) (*link, error) {
	wanted := filepath.FromSlash(spec.Folder.Root)
	if !filepath.IsAbs(wanted) && !strings.HasPrefix(spec.Folder.Root, "/") {
		if err := hostfs.CheckName(filepath.ToSlash(wanted)); err != nil {
			return nil, err
		}
		return &link{name: h.Name(), node: c.Node, root: c.Own, below: filepath.Clean(wanted), own: true}, nil
	}
	best := &link{}
	for _, root := range append([]string{c.Own}, c.Roots...) {
		below, err := filepath.Rel(root, wanted)
		if err == nil && filepath.IsLocal(below) && len(root) > len(best.root) {
			best = &link{name: h.Name(), node: c.Node, root: root, below: below, own: root == c.Own}
		}
	}
	if best.root == "" {
		text := fmt.Sprintf("the folder %s is outside the allowed roots (%s); add it to file_roots in this node's node.toml or to SIGNALBOX_FILE_ROOTS, and restart the node",
			wanted, strings.Join(append([]string{c.Own}, c.Roots...), ", "))
		return nil, failure.New(text, base.NewCause(base.CauseFolderNotAllowed))
	}
	return best, nil
}
