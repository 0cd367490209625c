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

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// stateRecord is a chunked record that holds JSON.
type stateRecord struct{ smallstate.Chunked }

var (
	restartRecord = stateRecord{smallstate.RollingRestart}
	upgradeRecord = stateRecord{smallstate.ClusterUpgrade}
)

var errTorn = errors.New("the state of the rolling restart or upgrade changed while it was being read")

// load reads the state of the last rolling restart and when it was written. There is
// always one; that of a cluster without any is RestartNone.
func load(ctx context.Context, marks odb.Marks) (restartapi.RollingRestart, time.Time, error) {
	r := restartapi.RollingRestart{State: restartapi.RestartNone, Nodes: []restartapi.RestartStep{}}
	at, err := restartRecord.load(ctx, marks, &r)
	return r, at, err
}

// save writes the state. Only who holds the lease may.
func save(ctx context.Context, marks odb.Marks, r restartapi.RollingRestart) error {
	return restartRecord.save(ctx, marks, r)
}

// load decodes the record into value and returns when it was written. If it never was, value is
// unchanged.
func (r stateRecord) load(ctx context.Context, marks odb.Marks, value any) (time.Time, error) {
	for attempt := 1; ; attempt++ {
		at, err := r.read(ctx, marks, value)
		if err == nil || !errors.Is(err, errTorn) || attempt == 5 {
			return at, err
		}
	}
}

func (r stateRecord) read(ctx context.Context, marks odb.Marks, value any) (time.Time, error) {
	h, at, err := r.readHead(ctx, marks)
	if err != nil || h.Parts == 0 {
		return at, err
	}
	text, err := r.ReadText(ctx, marks, h)
	if err != nil {
		return at, err
	}
	if sumOf(text) != h.Checksum {
		return at, errTorn
	}
	if err := json.Unmarshal([]byte(text), value); err != nil {
		return at, fmt.Errorf("read %s: %w", r.Title(), err)
	}
	return at, nil
}

// readHead returns the head and when it was written. It has no parts if the record never was.
func (r stateRecord) readHead(ctx context.Context, marks odb.Marks) (smallstate.Head, time.Time, error) {
	h, stored, err := r.ReadHead(ctx, marks)
	if err != nil {
		err = fmt.Errorf("read %s: %w", r.Title(), err)
	}
	return h, stored.At, err
}

// save replaces the record. ctx must come from [heldLease.fenced].
func (r stateRecord) save(ctx context.Context, marks odb.Marks, value any) error {
	current, _, err := r.readHead(ctx, marks)
	if err != nil {
		return err
	}
	raw, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("write %s: %w", r.Title(), err)
	}
	_, err = r.Write(ctx, marks, current, string(raw), sumOf(string(raw)))
	return err
}

func sumOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// askToAbort asks whoever drives a restart to end it.
func askToAbort(ctx context.Context, marks odb.Marks, id, by string) error {
	return smallstate.AbortRequest.Write(ctx, marks, id+" "+by)
}

// abortWantedBy reports who wants a restart to end; empty when nobody does.
func abortWantedBy(ctx context.Context, marks odb.Marks, id string) (by string, err error) {
	m, err := smallstate.AbortRequest.Read(ctx, marks)
	if of, by, ok := strings.Cut(m.Value, " "); ok && of == id {
		return by, err
	}
	return "", err
}
