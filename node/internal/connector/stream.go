package connector

import (
	"context"
	"io"
	"net/http"

	"signalbox.internal/node/service"
)

// Stream is the content of a delivery that is read in parts instead of being held in memory.
// Its functions are valid until the delivery is settled.
type Stream struct {
	Name string // of the file; its extension suggests the format
	Size int64  // Open may correct it

	// Interrupted reports that a node had taken the message and stopped without settling it.
	Interrupted bool

	// Remote reports that the content is downloaded each time that it is read.
	Remote bool

	// Open opens the content. The caller closes it before it settles the delivery.
	Open func(ctx context.Context) (Content, error)

	// Journal opens the message's journal, creating it if necessary. The source retains the
	// journal across deliveries, on any node, until the message is done or discarded.
	Journal func(ctx context.Context) (Journal, error)

	// Rejects publishes a report of rejected records atomically and returns its path in the
	// connection. A second call replaces the report.
	Rejects func(ctx context.Context, report io.Reader) (path string, err error)

	// FailPart stores a part of the content as a dead message of its own. describe returns
	// the [Failure] of that message as JSON, or nil to retain it. A second call does not replace the part.
	FailPart func(ctx context.Context, part Part, describe func(*Delivery) []byte) error

	// IsPart reports that FailPart has created this message.
	IsPart bool
}

// Part is one message of a [Stream].
type Part struct {
	Document string // the name of the file, or of its entry in an archive
	Number   int    // in the document, from 1
	Content  []byte
	Stored   bool // by an earlier call; if it has been removed since, it is neither recreated nor described
}

// EmptyFile returns the error of a file without content that the channel does not accept.
func EmptyFile() *service.Error {
	return service.Errorf(http.StatusBadRequest, "empty_file", "the file is empty; check the system that sends it")
}

// Content is an open file or message body.
type Content interface {
	io.ReaderAt
	io.Closer
}

// Journal is a file that records the progress of one message; *os.File is one.
type Journal interface {
	Content
	io.WriterAt
	Truncate(size int64) error
	Sync() error
}
