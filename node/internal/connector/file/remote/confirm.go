package remote

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
)

// Recover runs check on a new connection if err is a lost connection, after which the server may
// have executed a request. It returns nil if check reports that it has, and otherwise err. Without
// this, a caller would repeat a write that a partner has already received.
func Recover(ctx context.Context, err error, check func(context.Context) bool) error {
	const patience = 15 * time.Second // the server may be frozen
	if seen, ok := errors.AsType[*connector.Seen](err); !ok || !seen.Down {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if check(ctx) {
		return nil
	}
	return err
}

// Absent reports whether a file is known not to exist.
func Absent(ctx context.Context, s file.System, name string) bool {
	_, err := s.Stat(ctx, name)
	return errors.Is(err, fs.ErrNotExist)
}

// Moved reports whether a rename has happened. No other client takes a temporary file, so its
// absence is sufficient, even if a consumer has already removed the target.
func Moved(ctx context.Context, s file.System, from, to string) bool {
	if !Absent(ctx, s, from) {
		return false
	}
	if file.IsUploading(s, from) {
		return true
	}
	_, err := s.Stat(ctx, to)
	return err == nil
}
