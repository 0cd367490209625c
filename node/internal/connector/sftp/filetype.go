package sftp

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"sync"

	"github.com/pkg/sftp"

	"signalbox.internal/node/internal/connector/file/remote"
)

// untyped reports whether a server has omitted the file type bits, as some on Windows do. The
// library takes such an entry for a regular file.
func untyped(info fs.FileInfo) bool {
	const typeBits = 0o170000
	stat, ok := info.Sys().(*sftp.FileStat)
	return ok && stat.Mode&typeBits == 0
}

// mayBeFolder is for a path whose use shows whether it is one.
func mayBeFolder(info fs.FileInfo) bool { return info.IsDir() || untyped(info) }

// asFolder is an untyped entry that could be listed.
type asFolder struct{ fs.FileInfo }

// IsDir implements [fs.FileInfo].
func (asFolder) IsDir() bool { return true }

// Mode implements [fs.FileInfo].
func (f asFolder) Mode() fs.FileMode { return f.FileInfo.Mode() | fs.ModeDir }

// typed determines the type of an untyped entry by reading the first page of its listing. The
// library discards the long name, and opening it as a file could count as a download.
//
//nolint:contextcheck // like the session's other requests, it ends with the session
func (s *session) typed(name string, info fs.FileInfo) (fs.FileInfo, error) {
	if !untyped(info) {
		return info, nil
	}
	ctx, cancel := context.WithCancel(s.Life)
	defer cancel()
	requests := 0
	_, err := s.client.ReadDirContext(listingLimit{ctx, func() {
		if requests++; requests > 2 { // OPENDIR and one READDIR have succeeded
			cancel()
		}
	}}, name)
	if s.Life.Err() != nil {
		return nil, remote.ErrLost
	}
	s.Transfers.Touch()
	if err == nil || errors.Is(err, context.Canceled) {
		return asFolder{info}, nil
	}
	return info, nil
}

// addTypes completes the untyped entries of a folder's listing.
func (s *session) addTypes(folder string, entries []fs.FileInfo) error {
	slots := make(chan struct{}, 32)
	var probes sync.WaitGroup
	for i, e := range entries {
		if !untyped(e) || s.Life.Err() != nil {
			continue
		}
		slots <- struct{}{}
		probes.Go(func() {
			entries[i], _ = s.typed(path.Join(folder, e.Name()), e) // it fails only with the session
			<-slots
		})
	}
	probes.Wait()
	return s.Life.Err()
}
