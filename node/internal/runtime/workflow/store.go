package workflow

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	// The versions of the stored heads and events. A node rejects a newer one instead of rewriting it, so a
	// run has the oldest that can describe it.
	formatPlain    = 1
	formatPatterns = 2

	odbTimeout = 10 * time.Second
)

var (
	errConflict    = errors.New("the run has changed")
	errUnconfirmed = errors.New("the ODB did not confirm the change, so it may or may not have been stored")
)

// wakeUp is the body of a queued message that makes a node look at a run.
type wakeUp struct {
	Workflow string `json:"workflow"`
	Timer    string `json:"timer,omitempty"`
}

func digest(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:16])
}

// encode returns JSON without HTML escapes, which would inflate XML content. Embedded JSON must have
// passed [checkValue].
func encode(value any) []byte {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	_ = e.Encode(value)
	return bytes.TrimSuffix(out.Bytes(), []byte("\n"))
}

func orNull(value json.RawMessage) json.RawMessage {
	if len(value) == 0 {
		return json.RawMessage("null")
	}
	return value
}

// decodeHead returns a run without its events.
func decodeHead(row odb.WorkflowRun, now time.Time) *run {
	r := &run{WorkflowRun: row, savedState: row.State, odbTime: now, readAt: time.Now()}
	if json.Unmarshal(row.Body, &r.head) != nil {
		r.markDamaged()
	}
	return r
}

func (r *run) markDamaged() {
	if !r.Damaged {
		r.Damaged, r.Steps, r.Wait, r.Timer = true, nil, nil, ""
		r.OpenChildren, r.Sync = 0, ""
		r.park(workflowapi.ParkedCodeFailed, "part of the run's stored history is damaged")
	}
}

func (m *Runner) load(ctx context.Context, key string) (*run, error) {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	stored, err := m.cfg.Store.ReadWorkflowRun(ctx, key)
	if err != nil {
		return nil, err
	}
	r := decodeHead(stored.Run, stored.Now)
	if r.Format > formatPatterns {
		return nil, odb.Errorf(odb.Unavailable, "read run", r.ID, "a newer release has written it; upgrade this node")
	}
	for _, body := range stored.Events {
		e := new(event)
		r.events = append(r.events, e)
		if json.Unmarshal(body, e) != nil {
			r.markDamaged()
		}
		r.linkEnd(e)
	}
	if r.saved = len(r.events); r.saved != r.Events || r.saved == 0 {
		r.markDamaged()
	}
	return r, nil
}

// save stores the run's changes together with its timer. With wake, a runnable run gets a wake-up; only
// the holder of one may omit that. After an error, the run must be loaded again.
func (m *Runner) save(ctx context.Context, r *run, wake bool) error {
	r.holdOutcome()
	r.summarize()
	r.Version++
	r.Format, r.Events = max(r.Format, formatPlain), len(r.events)
	r.Body = encode(&r.head)
	change := odb.WorkflowChange{Run: r.WorkflowRun, FirstEvent: r.saved, KeepDue: r.Timer != "" && r.armed == nil}
	for _, e := range r.events[r.saved:] {
		change.Events = append(change.Events, encode(e))
	}
	if r.armed != nil {
		change.DueIn, change.Wake = r.armed, new(m.wakeUp(r, r.Timer, *r.armed))
	} else if r.runnable() {
		change.DueIn = new(r.callLimit)
		if wake {
			change.Wake = new(m.wakeUp(r, "", 0))
		}
	}
	if err := m.writer.write(ctx, change); err != nil {
		return err
	}
	m.report(ctx, r)
	r.saved, r.savedState, r.dirty, r.armed = len(r.events), r.State, false, nil
	return nil
}

func (m *Runner) wakeUp(r *run, timer string, delay time.Duration) odb.Publication {
	return m.cfg.Queue.Publication(r.Key, encode(wakeUp{Workflow: r.Workflow, Timer: timer}), delay)
}

// updateStored loads a run, calls change and saves the result, until no other change intervenes.
func (m *Runner) updateStored(ctx context.Context, workflow, id string, change func(*run) error) (*run, error) {
	key := digest(workflow, id)
	defer m.updating.lock(key)() // concurrent signals would otherwise make each other start again
	for {
		r, err := m.load(ctx, key)
		if odb.KindOf(err) == odb.NotFound {
			return nil, notFound(workflow, id)
		} else if err != nil {
			return nil, odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
		}
		if err := change(r); err != nil || !r.dirty {
			return r, err
		}
		if err := m.save(ctx, r, true); !errors.Is(err, errConflict) {
			return r, err
		}
	}
}

func notFound(workflow, id string) error {
	return &odb.Error{Op: "find run", Kind: odb.NotFound, Err: fmt.Errorf("the workflow %.200s has no run %.200q; it has not started yet, or retention has removed it", workflow, id)}
}
