package alerts

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

const (
	syncPath    = "/alerts/sync"
	maxSyncBody = 8 << 20
	// silenceGrace is how long a node whose responses time out keeps its last known role.
	silenceGrace = 10 * time.Second
)

// report is both the request and the response when two nodes synchronize.
type report struct {
	role
	ID       string `json:"id"`
	Instance string `json:"instance"`
	Digest   string `json:"digest"`
	State    []byte `json:"state,omitempty"` // only if the other node's digest differs

	received time.Time
}

// Handle registers the route that other nodes call.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+syncPath, peer.TakeUpTo(maxSyncBody, m.respond))
}

func (m *Manager) respond(_ context.Context, theirs report) (report, error) {
	if err := m.receive(theirs); err != nil {
		return report{}, err
	}
	if theirs.State != nil {
		m.keepLocalCopy()
	}
	return m.report(theirs.Digest, true), nil
}

// report describes this node. It includes the state if wanted and if digest differs from its own.
// The role is read first: a node that is no longer active has recorded all its deliveries.
func (m *Manager) report(digest string, wanted bool) report {
	r := report{role: m.currentRole(), ID: m.cfg.ID, Instance: m.instance}
	p := m.pack()
	if r.Digest = p.digest; wanted && p.digest != digest {
		r.State = p.data
	}
	return r
}

func (m *Manager) receive(theirs report) error {
	if theirs.State != nil {
		other, err := unpack(theirs.State)
		if err != nil {
			return err
		}
		m.merge(other)
	}
	defer m.lock()()
	theirs.State, theirs.received = nil, m.now()
	if m.peers[theirs.ID] = theirs; theirs.Active {
		m.evaluated = theirs.received
	}
	return nil
}

func (m *Manager) lastReport(id string) (report, bool) {
	defer m.lock()()
	r, known := m.peers[id]
	return r, known
}

// exchange synchronizes with one node. It fetches that node's state if it differs, and sends
// this node's if push is set. ok is false if the node's role is unknown.
func (m *Manager) exchange(ctx context.Context, v member.View, push bool) (theirs report, ok bool) {
	asking, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	last, known := m.lastReport(v.ID)
	err := m.cfg.Nodes.Ask(asking, v, syncPath, m.report(last.Digest, push), &theirs)
	if err == nil {
		err = m.receive(theirs)
	}
	refusal, _ := errors.AsType[*peer.Refusal](err)
	switch {
	case err == nil:
		return theirs, true
	case asking.Err() != nil && known && m.now().Sub(last.received).Abs() < silenceGrace:
		return last, true
	}
	defer m.lock()()
	delete(m.peers, v.ID)
	// A release without alerts responds, but is never a candidate.
	return report{ID: v.ID}, refusal != nil && refusal.Status == http.StatusNotFound
}

// survey exchanges with the other nodes that pass the filter, concurrently. complete is false if
// the role of one of them is unknown.
func (m *Manager) survey(ctx context.Context, push bool, filter func(last report, known bool) bool) (reports []report, complete bool) {
	var mu sync.Mutex
	var all sync.WaitGroup
	complete = true
	for _, v := range m.cfg.Nodes.Views() {
		if v.Local || filter != nil && !filter(m.lastReport(v.ID)) {
			continue
		}
		all.Go(func() {
			r, ok := m.exchange(ctx, v, push)
			mu.Lock()
			defer mu.Unlock()
			if complete = complete && ok; ok {
				reports = append(reports, r)
			}
		})
	}
	all.Wait()
	return reports, complete
}

// share sends the state to the reachable nodes whose copy differs.
func (m *Manager) share(ctx context.Context) {
	digest := m.pack().digest
	m.survey(ctx, true, func(last report, known bool) bool { return known && last.Digest != digest })
}
