// Package mails decides when a mail or an HL7 message repeats an earlier one. It records each as an
// [outcomes.Effect] whose parts are the recipients, and implements package mailoutcome for the connectors.
package mails

import (
	"context"
	"log/slog"
	"sync"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
)

// Outcomes implements [service.Outcomes] with trackers that also record mails.
type Outcomes struct {
	store *outcomes.Store
	log   *slog.Logger
}

// New returns the outcomes of an invoker. The store needs [Question] in its configuration.
func New(store *outcomes.Store, log *slog.Logger) *Outcomes {
	return &Outcomes{store: store, log: log.With("component", "outcomes")}
}

// Tracker adds the mails of a tree of calls to its [outcomes.Tracker].
type Tracker struct {
	*outcomes.Tracker
	root *service.Call
	log  *slog.Logger

	earlier earlierMails

	mu         sync.Mutex
	ended      bool
	equal      map[string]int     // counts the mails of services by their content, and by their envelope
	ofServices []string           // keys
	failed     map[string]*record // of services, by the digest of their content
}

// Track implements [service.Outcomes].
func (o *Outcomes) Track(root *service.Call) service.Tracker {
	tracker, _ := o.store.Track(root).(*outcomes.Tracker)
	return &Tracker{Tracker: tracker, root: root, log: o.log, equal: map[string]int{}, failed: map[string]*record{}}
}

// Of returns the tracker of a call, or nil.
func Of(c *service.Call) *Tracker {
	t, _ := c.Tracker().(*Tracker)
	return t
}

// End implements [service.Tracker].
func (t *Tracker) End(ctx context.Context, failed bool) {
	t.update(func() { t.ended = true })
	t.Tracker.End(ctx, failed)
	t.endMails(ctx, failed)
}

func (t *Tracker) update(change func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.ended {
		change()
	}
}

// count returns how many earlier mails of the call have a digest.
func (t *Tracker) count(digest string) (earlier int) {
	t.update(func() {
		earlier = t.equal[digest]
		t.equal[digest]++
	})
	return earlier
}

// correction returns the input that an operator has edited, if any.
func (t *Tracker) correction() (edited []byte, found bool) {
	if e := t.root.Exchange; e != nil && e.Correction != nil {
		return e.Correction.Edited, true
	}
	return nil, false
}
