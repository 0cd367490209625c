package rolling

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// The marks of the ODB that hold how far a restart is.
const (
	headMark  = "rolling_restart"       // which parts hold the state
	abortMark = "rolling_restart_abort" // id of the restart that is to end, and who wants it
	// partLength is the most characters of the state that one mark holds.
	partLength = 3500
)

// head says where the state is. It is written after its parts, which take turns with
// those of the state before: a reader sees the old or the new one.
type head struct {
	Turn  int    `json:"turn"` // 0 or 1
	Parts int    `json:"parts"`
	Sum   string `json:"sum"`
}

var errTorn = errors.New("the state of the rolling restart changed while it was being read")

// load reads the state of the last rolling restart and when it was written. There is
// always one; that of a cluster without any is RestartNone.
func load(ctx context.Context, marks odb.Marks) (api.RollingRestart, time.Time, error) {
	for attempt := 1; ; attempt++ {
		r, at, err := read(ctx, marks)
		if err == nil || !errors.Is(err, errTorn) || attempt == 5 {
			return r, at, err
		}
	}
}

func read(ctx context.Context, marks odb.Marks) (api.RollingRestart, time.Time, error) {
	r := api.RollingRestart{State: api.RestartNone, Nodes: []api.RestartStep{}}
	h, at, err := readHead(ctx, marks)
	if err != nil || h.Parts == 0 {
		return r, at, err
	}
	var text strings.Builder
	for i := range h.Parts {
		m, err := marks.Mark(ctx, partMark(h.Turn, i))
		if err != nil && odb.KindOf(err) != odb.NotFound {
			return r, at, err
		}
		text.WriteString(m.Value)
	}
	if sumOf(text.String()) != h.Sum {
		return r, at, errTorn
	}
	if err := json.Unmarshal([]byte(text.String()), &r); err != nil {
		return r, at, fmt.Errorf("read rolling restart: %w", err)
	}
	return r, at, nil
}

// readHead reads the head; one without parts when there was no restart yet.
func readHead(ctx context.Context, marks odb.Marks) (h head, at time.Time, err error) {
	m, err := marks.Mark(ctx, headMark)
	if odb.KindOf(err) == odb.NotFound {
		return h, at, nil
	}
	if err == nil {
		err = json.Unmarshal([]byte(m.Value), &h)
	}
	if err != nil {
		return h, at, fmt.Errorf("read rolling restart: %w", err)
	}
	return h, m.At, nil
}

// save writes the state. Only who holds the lease may.
func save(ctx context.Context, marks odb.Marks, r api.RollingRestart) error {
	old, _, err := readHead(ctx, marks)
	if err != nil {
		return err
	}
	raw, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("write rolling restart: %w", err)
	}
	rest, next := []rune(string(raw)), head{Turn: 1 - old.Turn, Sum: sumOf(string(raw))}
	for len(rest) > 0 {
		n := min(len(rest), partLength)
		if err := marks.SetMark(ctx, partMark(next.Turn, next.Parts), string(rest[:n])); err != nil {
			return err
		}
		rest = rest[n:]
		next.Parts++
	}
	text, err := json.Marshal(next)
	if err != nil {
		return fmt.Errorf("write rolling restart: %w", err)
	}
	return marks.SetMark(ctx, headMark, string(text))
}

func partMark(turn, part int) string { return fmt.Sprintf("%s_%d_%d", headMark, turn, part) }

func sumOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// askToAbort asks whoever drives a restart to end it.
func askToAbort(ctx context.Context, marks odb.Marks, id, by string) error {
	return marks.SetMark(ctx, abortMark, id+" "+by)
}

// abortWantedBy reports who wants a restart to end; empty when nobody does.
func abortWantedBy(ctx context.Context, marks odb.Marks, id string) (by string, err error) {
	m, err := marks.Mark(ctx, abortMark)
	if odb.KindOf(err) == odb.NotFound {
		return "", nil
	}
	if of, by, ok := strings.Cut(m.Value, " "); ok && of == id {
		return by, err
	}
	return "", err
}
