package setup

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"

	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// upload stores one chunk of the backup. Chunks keep requests small enough for the desktop
// window, and let a client repeat one that failed.
func (s *Server) upload(w http.ResponseWriter, r *http.Request) (any, error) {
	const op = "upload backup"
	offset, err := strconv.ParseInt(r.URL.Query().Get("offset"), 10, 64)
	if err != nil || offset < 0 {
		return nil, odb.Errorf(odb.Invalid, op, "", "offset must be a number of bytes")
	}
	chunk, err := io.ReadAll(http.MaxBytesReader(w, r.Body, hostapi.MaxSetupChunk)) // before locking: the client may stall
	if err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	if err := s.acquire(); err != nil {
		return nil, err
	}
	defer s.busy.Unlock()
	path := filepath.Join(s.cfg.Dir, backupFile)
	var stored int64
	if info, err := os.Stat(path); err == nil {
		stored = info.Size()
	}
	if offset > stored {
		return nil, odb.Errorf(odb.Conflict, op, "", "the chunk starts at byte %d, but the host has only %d; upload the file again", offset, stored)
	}
	if err := writeChunk(path, offset, chunk); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", op, err), hostfs.Remove(path)) // frees a full disk
	}
	return struct{}{}, nil
}

func writeChunk(path string, offset int64, chunk []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600) // a fixed name in the data directory
	if err != nil {
		return err
	}
	if err = hostfs.Truncate(f, offset); err == nil {
		_, err = f.WriteAt(chunk, offset)
	}
	return errors.Join(err, f.Close())
}
