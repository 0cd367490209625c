package file

import (
	"context"
	"errors"
	"io"
	"path"
	"strings"
	"time"
)

// System is a place with files. Names are relative to the connection's folder and have
// slashes; "." is that folder. None leads out of it. Names are in the form of [EncodeName].
// Errors for what is missing or there already are fs.ErrNotExist and fs.ErrExist; one that
// says that the connection cannot be used at all is a [*connector.Seen].
type System interface {
	// List returns what is in a folder, without order. With [ErrIncomplete], it returns a part.
	List(ctx context.Context, folder string) ([]Info, error)
	Stat(ctx context.Context, name string) (Info, error)
	// Read returns at most length bytes from offset on, less only at the end of the file.
	Read(ctx context.Context, name string, offset, length int64) ([]byte, error)
	// Open opens a file for reading. ctx bounds only the opening. The caller closes the file.
	Open(ctx context.Context, name string) (Reader, error)
	// Create writes a new file from body and flushes it to disk. It stops when ctx is done, and
	// may leave a partial file if it fails.
	Create(ctx context.Context, name string, body io.Reader) error
	// Rename moves a file or a folder to a name that is free.
	Rename(ctx context.Context, from, to string) error
	// Replace moves a file in one step, whatever file has the name.
	Replace(ctx context.Context, from, to string) error
	// Remove removes a file or an empty folder.
	Remove(ctx context.Context, name string) error
	// MakeFolder makes a folder and those above it, unless it is there.
	MakeFolder(ctx context.Context, name string) error
}

// ErrIncomplete reports that a listing lacks entries.
var ErrIncomplete = errors.New("the listing is incomplete")

// Transferring is a [System] whose requests can wait behind its transfers.
type Transferring interface {
	// Transferring reports whether data has just moved.
	Transferring() bool
}

// Reader is an open file. It is safe for concurrent use. As a blob, it can outlive its link.
type Reader interface {
	io.ReaderAt
	io.Closer
	// Info describes the file as it was when it was opened.
	Info() Info
}

// Info is what is known of a file.
type Info struct {
	Name     string    `json:"name"`
	Path     string    `json:"path" help:"Path relative to the connection's folder."`
	Size     int64     `json:"size"`
	Modified time.Time `json:"modified"`
	Folder   bool      `json:"folder" help:"True for a folder."`
	Link     bool      `json:"-"` // to the file; only List tells
	Version  string    `json:"-"` // changes with the content, such as an ETag; empty if unknown
}

func byName(x, y Info) int { return strings.Compare(x.Name, y.Name) }

// clean returns a path as [System] has it; false when it leads out of the folder. The rules
// of this host do not apply, because the files may be on another one.
func clean(name string) (string, bool) {
	name = path.Clean(name)
	return name, !path.IsAbs(name) && !strings.HasPrefix(name+"/", "../") && !strings.ContainsRune(name, 0)
}
