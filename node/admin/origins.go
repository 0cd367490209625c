package admin

import (
	"errors"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/odb"
)

// commitAttempts limits how often a promotion is planned again because of concurrent changes.
const commitAttempts = 10

// promotion is changes and the origins that are stored with them.
type promotion struct {
	snap    *odb.Snapshot // what both were planned against
	journal project.Journal
	changes []odb.Change
	origins merge.Origins      // nil leaves them unchanged
	source  *api.ProjectSource // nil for a rollback or revert
	request string             // see [merge.Origin.Request]
}

// promote commits a promotion. Without changes, it stores only the origins.
func (a *API) promote(c *endpoint.Call, reason string, p promotion) (api.Applied, error) {
	write, err := a.journalWrite(c, reason, p)
	if err == nil && len(p.changes) > 0 {
		return a.applyJournaled(c, reason, p.changes, write)
	}
	if write != nil {
		if _, err = a.cfg.Origins.ApplyJournaled(c.Context(), odb.ChangeSet{}, *write); err == nil {
			a.cfg.Events.Publish(api.Event{Type: events.Promotion, Revision: p.snap.Revision(), Actor: c.Caller.Account, Text: "the record of promotions was updated"})
		}
	}
	return a.unchanged(p.snap), err
}

func (a *API) journalWrite(c *endpoint.Call, reason string, p promotion) (*odb.JournalWrite, error) {
	if p.origins == nil {
		return nil, nil
	}
	if p.source != nil {
		applied := api.Attribution{At: a.cfg.Now().UTC(), Actor: c.Actor().Name, Reason: reason}
		if len(p.changes) > 0 {
			applied.Revision = p.snap.Revision() + 1
		}
		p.origins.Stamp(*p.source, applied, p.request)
	}
	history, _, err := a.cfg.Store.LogStarts(c.Context())
	if err != nil {
		return nil, err
	}
	return p.journal.Write(p.origins, p.snap.Revision(), len(p.changes) > 0, history.Seq), nil
}

// store writes a change set, with a journal write unless that is nil.
func (a *API) store(c *endpoint.Call, set odb.ChangeSet, write *odb.JournalWrite) (odb.Revision, error) {
	if write == nil {
		return a.cfg.Store.Apply(c.Context(), set)
	}
	if err := a.checkSupport(c, set.Changes); err != nil {
		return odb.Revision{}, err
	}
	return a.cfg.Origins.ApplyJournaled(c.Context(), set, *write)
}

// onNewest runs attempt with the newest configuration. Origins are stored only if no revision
// intervenes, such as a client's subscription, so it tries again after such a conflict.
func (a *API) onNewest(c *endpoint.Call, attempt func(snap *odb.Snapshot, last bool) error) (err error) {
	previous := int64(-1)
	for n := range commitAttempts {
		snap, readErr := a.env.Newest(c.Context())
		if readErr != nil {
			return readErr
		}
		if n > 1 && snap.Revision() == previous { // the second attempt covers a change of the origins alone
			break
		}
		if err, previous = attempt(snap, n == commitAttempts-1), snap.Revision(); err == nil || problemOf(err).Code != api.CodeConflict {
			break
		}
	}
	return err
}

// withOrigins completes a promotion of a command that also works without origins. If they cannot
// be stored, it returns a warning instead.
func (a *API) withOrigins(c *endpoint.Call, p *promotion, lastAttempt bool, next func(project.Journal) merge.Origins) (warnings []string) {
	var err error
	if p.journal, err = project.ReadJournal(c.Context(), a.cfg.Origins); err == nil {
		p.origins = next(p.journal)
		if len(p.origins) == 0 && len(p.journal.At(p.snap.Revision())) == 0 && p.source == nil {
			return nil
		}
		err = a.cfg.Origins.AdmitJournal(c.Context())
	}
	if err == nil && lastAttempt {
		err = errors.New("the configuration keeps changing")
	}
	if err != nil {
		p.origins = nil
		return []string{"the record of promotions was not updated, so the next merge treats these changes as local: " + err.Error()}
	}
	return nil
}

func (a *API) secrets(c *endpoint.Call) promote.Secrets {
	return promote.Secrets{Seal: a.sealFor(c), Reseal: a.cfg.Sealer.Reseal, Open: a.cfg.Sealer.Open}
}

// splitLocal separates the parsed documents of a project from those of the named files.
func splitLocal(files []api.Document, parsed [][]odb.Document, names []string) (own, local []odb.Document) {
	for i, docs := range parsed {
		if slices.Contains(names, files[i].Name) {
			local = append(local, docs...)
		} else {
			own = append(own, docs...)
		}
	}
	return own, local
}

func noticeTexts(notices []api.MergeNotice) (texts []string) {
	for _, n := range notices {
		texts = append(texts, n.Message)
	}
	return texts
}

// drift compares the configuration with its origins.
func (a *API) drift(c *endpoint.Call) (any, error) {
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
	if err != nil {
		return nil, err
	}
	out := merge.Drift(snap, journal.At(snap.Revision()))
	project.History(a.cfg.Store.History).AttributeDrift(c.Context(), journal, out.Items)
	return out, nil
}
