package alerts

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	maxDecoded = 64 << 20 // bytes of JSON
	// markTimeout keeps an ODB that has stopped responding from delaying notifications.
	markTimeout = 3 * time.Second
)

// errDamaged is the error of a stored state that cannot be decoded.
var errDamaged = errors.New("the stored alert state is damaged")

// packed is an encoded state. Equal states have equal digests.
type packed struct {
	data   []byte
	digest string // empty for an empty state
}

func (s *state) pack() packed {
	if len(s.Incidents)+len(s.Mutes)+len(s.Approvals) == 0 && !s.TestCopy.IsCopy() {
		return packed{}
	}
	text, _ := json.Marshal(s) //nolint:errcheck // it holds only finite numbers and valid times
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	_, _ = w.Write(text) // a buffer does not fail
	_ = w.Close()
	sum := sha256.Sum256(text)
	return packed{data.Bytes(), hex.EncodeToString(sum[:12])}
}

func unpack(data []byte) (*state, error) {
	s := newState()
	if len(data) == 0 {
		return s, nil
	}
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	text, err := io.ReadAll(io.LimitReader(r, maxDecoded))
	if err == nil {
		err = json.Unmarshal(text, s)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	return s, nil
}

var stateRecord = smallstate.AlertState.WithTimeout(markTimeout)

// store reads and writes the state in the ODB. It is not safe for concurrent use.
type store struct {
	marks odb.Marks
	head  smallstate.Head // as last read or written
}

// load returns the stored state, or nil if it has not changed since the last load or save. After
// [errDamaged], the next save replaces it.
func (s *store) load(ctx context.Context) (*state, error) {
	h, stored, err := stateRecord.ReadHead(ctx, s.marks)
	switch {
	case smallstate.IsDamaged(err):
		s.head = smallstate.Head{}
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	case err != nil:
		return nil, err
	case stored.Value == "" || h == s.head:
		s.head = h
		return nil, nil
	}
	text, err := stateRecord.ReadText(ctx, s.marks, h)
	if err != nil {
		return nil, err
	}
	data, _ := base64.StdEncoding.DecodeString(text) //nolint:errcheck // the checksum of gzip detects it
	loaded, err := unpack(data)
	if err != nil {
		h.Checksum = ""
	}
	s.head = h
	return loaded, err
}

// save writes a state unless it is already stored. Call load first.
func (s *store) save(ctx context.Context, p *packed) error {
	if p.digest == s.head.Checksum {
		return nil
	}
	next, err := stateRecord.Write(ctx, s.marks, s.head, base64.StdEncoding.EncodeToString(p.data), p.digest)
	if err != nil {
		return err
	}
	s.head = next
	return nil
}
