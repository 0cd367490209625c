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
	"slices"
	"time"

	"signalbox.internal/odb"
)

const (
	headMark   = "alerts"
	partLength = 4000     // the limit of a mark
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
	if len(s.Incidents)+len(s.Mutes) == 0 {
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

// head locates the state in the ODB. It is written after its parts, which alternate between two
// sets of marks, so an interrupted write leaves the previous state intact.
type head struct {
	Set    int    `json:"set"`
	Parts  int    `json:"parts"`
	Digest string `json:"digest"`
}

func (h head) part(i int) string { return fmt.Sprintf("%s_%d_%d", headMark, h.Set, i) }

// store reads and writes the state in the ODB. It is not safe for concurrent use.
type store struct {
	marks odb.Marks
	head  head // as last read or written
}

func (s *store) get(ctx context.Context, name string) (odb.Mark, error) {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	return s.marks.Mark(ctx, name)
}

func (s *store) set(ctx context.Context, name, value string) error {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	return s.marks.SetMark(ctx, name, value)
}

// load returns the stored state, or nil if it has not changed since the last load or save. After
// [errDamaged], the next save replaces it.
func (s *store) load(ctx context.Context) (*state, error) {
	mark, err := s.get(ctx, headMark)
	if odb.KindOf(err) == odb.NotFound {
		s.head = head{}
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var h head
	if err := json.Unmarshal([]byte(mark.Value), &h); err != nil {
		s.head = head{}
		return nil, fmt.Errorf("%w: %w", errDamaged, err)
	}
	if h == s.head {
		return nil, nil
	}
	var text []byte
	for i := range h.Parts {
		if mark, err = s.get(ctx, h.part(i)); odb.KindOf(err) == odb.NotFound {
			break
		} else if err != nil {
			return nil, err
		}
		text = append(text, mark.Value...)
	}
	data, _ := base64.StdEncoding.AppendDecode(nil, text) //nolint:errcheck // the checksum of gzip detects it
	loaded, err := unpack(data)
	if err != nil {
		h.Digest = ""
	}
	s.head = h
	return loaded, err
}

// save writes a state unless it is already stored. Call load first.
func (s *store) save(ctx context.Context, p *packed) error {
	if p.digest == s.head.Digest {
		return nil
	}
	next := head{Set: 1 - s.head.Set, Digest: p.digest}
	for part := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, p.data), partLength) {
		if err := s.set(ctx, next.part(next.Parts), string(part)); err != nil {
			return err
		}
		next.Parts++
	}
	text, _ := json.Marshal(next) //nolint:errcheck // numbers and a string
	if err := s.set(ctx, headMark, string(text)); err != nil {
		return err
	}
	s.head = next
	return nil
}
