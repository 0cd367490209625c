package topics

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	// nearlyFullRatio is the fraction of its limit at which a backlog is reported as nearly full.
	nearlyFullRatio = 0.8
	purgeBatchSize  = 1000
)

// Subscriptions reads the backlog of every subscription from the ODB, including orphaned backlogs, which no
// channel consumes any longer.
func (m *Manager) Subscriptions(ctx context.Context) ([]topicapi.Subscription, error) {
	list, err := m.cfg.Store.QueueStates(ctx)
	if err != nil {
		return nil, err
	}
	dead, err := m.cfg.Store.CountDeadLetters(ctx)
	if err != nil {
		return nil, err
	}
	routes, now := m.routes.Load(), time.Now()
	all := []topicapi.Subscription{}
	m.mu.Lock()
	defer m.mu.Unlock()
	for queue, state := range routes.statesOf(list) {
		s := routes.describe(state)
		s.DeadLetters = dead[queue]
		if o := m.queues[queue]; o != nil {
			s.InRate, s.OutRate = o.rates(state, now)
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b topicapi.Subscription) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.ID, b.ID))
	})
	return all, nil
}

// describe converts the state of a queue into its API form, adding the settings of the queue's channel.
func (r *routingTable) describe(state odb.QueueState) topicapi.Subscription {
	c, exists := r.channels[state.Queue]
	s := topicapi.Subscription{
		ID: state.Queue, Channel: c.Name, State: topicapi.SubscriptionOrphaned, Depth: state.Messages, Delayed: state.Delayed,
		Bytes: state.Bytes, Oldest: state.Oldest.Seconds(), Published: state.Published,
	}
	if q := r.clients.queues[state.Queue]; q != nil {
		return q.describe(s)
	}
	if !exists || !c.S.Queued() {
		if !strings.HasPrefix(state.Topic, asyncChannelTopicPrefix) {
			s.Topic = state.Topic
		}
		return s
	}
	s.Topic, s.Service, s.State = c.S.Topic.Name, c.S.Service, topicapi.SubscriptionActive
	s.MaxMessages, s.MaxBytes = int64(c.S.Topic.MaxMessages), int64(c.S.Topic.MaxBytes)
	if !c.S.Enabled {
		s.State = topicapi.SubscriptionDisabled
	}
	return s
}

// Purge deletes the messages of a subscription, up to the number that it held when Purge started. It returns
// the number deleted, even with an error. Service calls that are already running are not interrupted.
func (m *Manager) Purge(ctx context.Context, subscriptionID string) (purged int64, err error) {
	list, err := m.cfg.Store.QueueStates(ctx)
	if err != nil {
		return 0, err
	}
	state, ok := m.routes.Load().statesOf(list)[subscriptionID]
	if !ok {
		return 0, odb.Errorf(odb.NotFound, "purge subscription", subscriptionID, "no subscription has this ID; run signalbox topics to list them")
	}
	defer m.discardReadAhead(context.WithoutCancel(ctx), subscriptionID)
	for total := state.Messages + state.Delayed; purged < total; {
		n, err := m.cfg.Store.PurgeQueue(ctx, subscriptionID, int(min(purgeBatchSize, total-purged)))
		purged += int64(n)
		if err != nil || n == 0 {
			return purged, err
		}
	}
	return purged, nil
}

// discardReadAhead makes all nodes drop the messages that they have prefetched from a purged queue. If any
// node is unreachable, discardReadAhead also revokes the queue's leases, which their holders notice within a
// second.
func (m *Manager) discardReadAhead(ctx context.Context, queue string) {
	defer signal(m.repoll)
	m.discardLocalReadAhead(queue)
	if m.cfg.Peers == nil {
		return
	}
	askCtx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	replies := peer.AskAll(askCtx, m.cfg.Peers, resetPath, queue, func(context.Context) (struct{}, error) { return struct{}{}, nil })
	if !slices.ContainsFunc(replies, func(r peer.Reply[struct{}]) bool { return r.Err != nil }) {
		return
	}
	ctx, cancel = context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	if err := m.revokeLeases(ctx, queue); err != nil {
		m.log.WarnContext(ctx, "cannot interrupt the consumer of a purged subscription; it may still deliver messages that it has read", "subscription", queue, "error", err)
	}
}

// revokeLeases releases the leases of all partitions of a queue. It stops at the first one that was never
// acquired, because no later partition can have started; see [partition.checkCount].
func (m *Manager) revokeLeases(ctx context.Context, queue string) error {
	for i := 0; ; i++ {
		l, err := leaseOf(queue, i).Read(ctx, m.cfg.Leases)
		if err == nil && l.Left > 0 {
			err = m.cfg.Leases.ReleaseLease(ctx, l)
		}
		if err != nil || l.Term == 0 {
			return err
		}
	}
}

// Problems reports backlogs that are nearly full, orphaned or damaged, a lack of disk space, and consumers that cannot use the ODB.
func (m *Manager) Problems() []odb.Problem {
	all := m.spaceProblems()
	add := func(channel, code, reason string) {
		if reason != "" {
			all = append(all, odb.Problem{Kind: "channel", Name: channel, Reason: reason, Code: code})
		}
	}
	routes := m.routes.Load()
	m.mu.Lock()
	for _, o := range m.queues {
		s := routes.describe(o.state)
		add(cmp.Or(s.Channel, s.ID), healthapi.ConditionBacklog, unreadableProblem(o.state))
		if q := routes.clients.queues[s.ID]; q != nil {
			all = append(all, q.problems(s)...)
			continue
		}
		add(cmp.Or(s.Channel, s.ID), healthapi.ConditionBacklog, backlogProblem(s))
	}
	m.mu.Unlock()
	for id, s := range m.currentSources() {
		if IsInternal(id) {
			continue
		}
		for operation, err := range s.failures() {
			add(s.channel.Name, healthapi.ConditionChannelDown, fmt.Sprintf("cannot %s: %v", operation, err))
		}
	}
	slices.SortFunc(all, func(a, b odb.Problem) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Reason, b.Reason))
	})
	return all
}

// failures returns one error for each ODB operation that has been failing for [Config.OutageGrace].
func (s *source) failures() map[string]error {
	all := map[string]error{}
	for _, p := range s.partitions {
		p.mu.Lock()
		for operation, o := range p.outages {
			if err := o.errAfter(s.m.cfg.OutageGrace); err != nil {
				all[operation] = err
			}
		}
		p.mu.Unlock()
	}
	return all
}

// backlogProblem describes a backlog that is orphaned or nearly full, or returns "". The text has no message
// counts, so that it stays the same while the backlog changes.
func backlogProblem(s topicapi.Subscription) string {
	messages := s.Depth + s.Delayed
	switch {
	case messages == 0:
		return ""
	case s.State == topicapi.SubscriptionOrphaned && s.Channel == "":
		what := "requests"
		if s.Topic != "" {
			what = "messages of the topic " + s.Topic
		}
		return "this deleted channel left undelivered " + what + "; " + orphanAdvice(s.ID)
	case s.State == topicapi.SubscriptionOrphaned:
		return "stored messages are not being delivered because the channel is no longer asynchronous or subscribed to a topic; restore that setting, " + orphanAdvice(s.ID)
	case nearlyFull(s):
		return "the backlog is at least 80% full, and publishers are rejected at the limit; run signalbox topics for details, and check the service or raise topic.max_messages and topic.max_bytes"
	}
	return ""
}

// unreadableProblem describes the skipped messages of a queue, or returns "".
func unreadableProblem(s odb.QueueState) string {
	if s.Unreadable == 0 {
		return ""
	}
	return fmt.Sprintf("unreadable messages are being skipped (%d so far); if signalbox odb check finds a damaged file, stop the node and run signalbox odb salvage; "+
		"otherwise delete them with signalbox topics purge %s --unreadable", s.Unreadable, s.Queue)
}

func nearlyFull(s topicapi.Subscription) bool {
	return float64(s.Depth+s.Delayed) >= nearlyFullRatio*float64(s.MaxMessages) || float64(s.Bytes) >= nearlyFullRatio*float64(s.MaxBytes)
}

// orphanAdvice tells an operator which commands resolve an orphaned backlog.
func orphanAdvice(id string) string {
	return "deliver them with signalbox topics move " + id + " CHANNEL, or delete them with signalbox topics purge " + id
}
