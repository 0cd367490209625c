package ledger

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

const (
	maxSamples         = 20
	maxDiscardAttempts = 10
)

// rowCounts are numbers of rows, by the ID of a table.
type rowCounts map[string]int64

// mirrorState is what the runs of an integration know of each other. All but Ends and Pairs concern its mirrored tables.
type mirrorState struct {
	Latest   mirrorInput  `json:"latest,omitzero"`
	Question *question    `json:"question,omitempty"` // of the latest run
	Samples  []sampleFile `json:"samples,omitempty"`

	// Notice says why the last run that should have removed rows did not.
	Notice *notice `json:"notice,omitempty"`
	// MayAlterKeys states that a written key has matched no row, since the last removal or dismissed notice.
	MayAlterKeys bool `json:"may_alter_keys,omitempty"`

	// Repeatable is the question that a job's latest run has ended. If that run asks the same, it uses the same ID,
	// so that a frequent job can be confirmed.
	Repeatable *question `json:"repeatable,omitempty"`

	// Baseline has the rows before the first run since the last removal. The rows that a wrong input adds
	// therefore do not make the next removal look smaller.
	Baseline rowCounts `json:"baseline,omitempty"`
	// Ends describes the input of the last removal or, in an integration without a mirror, the latest input.
	Ends lineEnds `json:"ends,omitzero"`
	// Pairs has the files that the latest inputs were joined with, oldest first. Scopes have none.
	Pairs []usedPair `json:"pairs,omitempty"`

	// Conflicting has the IDs of the tables in which the records of that input disagreed about a row.
	Conflicting []string `json:"conflicting,omitempty"`
	// PartialWrite states that a run which removes no rows has started since the latest input.
	PartialWrite bool `json:"partial_write,omitempty"`

	// Scopes has a state for each scope. Those have neither samples nor scopes, but the times of their first and last use.
	Scopes map[string]*mirrorState `json:"scopes,omitempty"`
	Since  time.Time               `json:"since,omitzero"`
	Used   time.Time               `json:"used,omitzero"`
}

// endQuestion also withdraws the confirmations of the latest run.
func (s *mirrorState) endQuestion() {
	s.Question, s.Repeatable = nil, nil
	s.Latest.Confirmed, s.Latest.ConfirmedDigests = nil, nil
}

func (s *mirrorState) endNotice() { s.Notice, s.MayAlterKeys = nil, false }

// staleTables returns those of the tables that may differ from what the step changed remembers. Only a complete input
// whose records agree rules that out, and only until another run writes.
func (s *mirrorState) staleTables(tables rowCounts) []string {
	stale := []string{}
	for id := range tables {
		if s.Baseline != nil || s.PartialWrite || slices.Contains(s.Conflicting, id) {
			stale = append(stale, id)
		}
	}
	return stale
}

// hasOvertaken reports whether another run has written since an earlier attempt, whose marks then no longer prove
// what the tables have.
func (s *mirrorState) hasOvertaken(a *attempt) bool {
	if s.Latest.Run == a.ID {
		return s.Latest.Overtaken
	}
	return len(a.earlier) > 0
}

// mirrorInput is the newest input that has started to write.
type mirrorInput struct {
	Run       string    `json:"run"`
	Time      time.Time `json:"time"`           // its age
	Size      int64     `json:"size,omitempty"` // of a file
	Rows      rowCounts `json:"rows"`           // before its first write
	Confirmed rowCounts `json:"confirmed,omitempty"`
	Overtaken bool      `json:"overtaken,omitempty"` // another run has written between two of its attempts

	// ConfirmedDigests identifies the rows that Confirmed counts, by the ID of their table.
	ConfirmedDigests map[string]string `json:"confirmed_digests,omitempty"`
}

type question struct {
	integrationapi.Removal
	TableID string `json:"table_id"`
	Digest  string `json:"digest,omitempty"` // of the absent keys
	Service string `json:"service"`
	Channel string `json:"channel,omitempty"`
}

type notice struct {
	integrationapi.WithheldRemoval
	Service string `json:"service"`
}

// sampleFile is a file that was sent as a sample. Run is set once it has arrived.
type sampleFile struct {
	Name string `json:"name"`
	Run  string `json:"run,omitempty"`
}

// updateMirror stores what change makes of an integration's state, unless it returns an error.
func (l *Ledger) updateMirror(ctx context.Context, integration string, change func(*mirrorState) error) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	own := l.activityLock()
	own.Lease = smallstate.MirrorLease.For(digest(integration))
	return smallstate.WithLock(ctx, own, func(lock odb.Lease) error {
		var s mirrorState
		id := digest(integration)
		if _, err := l.read(ctx, smallstate.IntegrationMirror, id, &s); err != nil {
			return err
		}
		if err := change(&s); err != nil {
			return err
		}
		return smallstate.IntegrationMirror.Write(ctx, l.cfg.Cursors, lock, entryOf(id, s))
	})
}

// NoteSample makes the next new file with a name remove no rows. Call undo if that file was not written.
func (l *Ledger) NoteSample(ctx context.Context, channel, file string) (undo func(), err error) {
	spec, ok := odb.Find[*odb.ChannelSpec](l.cfg.Snapshot(), "channel", channel)
	if !ok {
		return func() {}, nil
	}
	called, ok := odb.Find[*odb.ServiceSpec](l.cfg.Snapshot(), "service", spec.Service)
	if !ok {
		return func() {}, nil
	}
	noted := sampleFile{Name: file}
	undo = func() {
		//nolint:errcheck // then one file of that name removes no rows, and its run says so
		_ = l.updateMirror(context.WithoutCancel(ctx), called.Package, func(s *mirrorState) error {
			if i := slices.Index(s.Samples, noted); i >= 0 {
				s.Samples = slices.Delete(s.Samples, i, i+1)
			}
			return nil
		})
	}
	return undo, l.updateMirror(ctx, called.Package, func(s *mirrorState) error {
		s.Samples = append(s.Samples[max(len(s.Samples)+1-maxSamples, 0):], noted)
		return nil
	})
}

// Removals returns the open questions and the withheld removals, by service. Questions have examples only if p grants content.
// Of several scopes, the oldest comes first, and the next one after its decision.
func (l *Ledger) Removals(ctx context.Context, p content.Permission) (map[string]integrationapi.Removal, map[string]integrationapi.WithheldRemoval, error) {
	open, withheld := map[string]integrationapi.Removal{}, map[string]integrationapi.WithheldRemoval{}
	for after := ""; ; {
		page, err := l.readPage(ctx, smallstate.IntegrationMirror, after, pageSize)
		if err != nil {
			return nil, nil, err
		}
		for _, e := range page {
			var s mirrorState
			if err := json.Unmarshal(e.Value, &s); err != nil {
				return nil, nil, err
			}
			after = e.Key
			if found := s.find(func(s *mirrorState) bool { return s.Notice != nil }); found != nil {
				withheld[found.Notice.Service] = found.Notice.WithheldRemoval
			}
			if found := s.find(func(s *mirrorState) bool { return s.Question != nil }); found != nil {
				q := found.Question
				if !p.Granted() || !l.mayShowKeys(q.Channel, q.Examples) {
					q.Examples = nil
				}
				open[q.Service] = q.Removal
			}
		}
		if len(page) < pageSize {
			return open, withheld, nil
		}
	}
}

func (l *Ledger) mayShowKeys(channel string, keys []string) bool {
	return !slices.ContainsFunc(keys, func(key string) bool { return !l.cfg.Messages().MayShow(channel, []byte(key)) })
}

// decide changes the state if id names its open question, and returns that without its examples.
func (l *Ledger) decide(ctx context.Context, integration, id string, change func(*mirrorState)) (asked integrationapi.Removal, err error) {
	err = l.updateMirror(ctx, integration, func(all *mirrorState) error {
		s := all.find(func(s *mirrorState) bool { return s.Question != nil && s.Question.ID == id })
		if s == nil {
			return odb.Errorf(odb.Conflict, "decide the removal of", integration, "the question was already decided, or a later run has ended or replaced it; check signalbox todo")
		}
		asked = s.Question.Removal
		asked.Examples = nil
		change(s)
		return nil
	})
	return asked, err
}

// ConfirmRemoval lets the run that has asked a question remove those rows when it is resent. The
// error is Conflict if the question is no longer open.
func (l *Ledger) ConfirmRemoval(ctx context.Context, integration, id string) (integrationapi.Removal, error) {
	return l.decide(ctx, integration, id, func(s *mirrorState) {
		confirmed := rowCounts{}
		maps.Copy(confirmed, s.Latest.Confirmed)
		confirmed[s.Question.TableID] = s.Question.Absent
		s.Latest.Confirmed, s.Question.Confirmed = confirmed, true
		if s.Latest.ConfirmedDigests == nil {
			s.Latest.ConfirmedDigests = map[string]string{}
		}
		s.Latest.ConfirmedDigests[s.Question.TableID] = s.Question.Digest
	})
}

// DeclineRemoval ends a question, and withdraws the confirmations of its run. Errors are as in [Ledger.ConfirmRemoval].
func (l *Ledger) DeclineRemoval(ctx context.Context, integration, id string) (integrationapi.Removal, error) {
	return l.decide(ctx, integration, id, (*mirrorState).endQuestion)
}

// DismissWithheld ends the notice of a withheld removal, and reports whether id has named it.
func (l *Ledger) DismissWithheld(ctx context.Context, integration, id string) (found bool, err error) {
	err = l.updateMirror(ctx, integration, func(all *mirrorState) error {
		s := all.find(func(s *mirrorState) bool { return s.Notice != nil && s.Notice.ID == id })
		if found = s != nil; found {
			s.endNotice()
		}
		return nil
	})
	return found, err
}

// discardSuperseded resolves the failed messages that a later run has replaced, or whose question it has ended.
// One that cannot be discarded stays in the list of failed messages.
func (l *Ledger) discardSuperseded(ctx context.Context) {
	l.mu.Lock()
	cids := slices.Collect(maps.Keys(l.superseded))
	l.mu.Unlock()
	for _, cid := range cids {
		discarded := l.cfg.Discard(ctx, cid)
		l.mu.Lock()
		l.superseded[cid]++
		if discarded || l.superseded[cid] >= maxDiscardAttempts {
			delete(l.superseded, cid)
		}
		l.mu.Unlock()
	}
}
