package opcua

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	keepAlive   = 2 * time.Second  // how often a server without changes must respond
	retryNodes  = 30 * time.Second // the longest wait before a rejected variable is tried again
	maxDelay    = 5 * time.Second  // of a response, beyond which a server without a queue causes a gap
	serverQueue = 100              // changes of one variable that the server retains between two responses
	maxChanges  = 1000             // in one response
	// sessionGrace is how long a session outlives its next keep-alive. It is short, so that the
	// session of a killed node does not lock out its successor.
	sessionGrace = 20 * time.Second
)

// SingleConsumer implements [connector.Singleton]: each node would deliver the same changes.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	settings := connector.SettingsOf[channelSettings](channel.S.Settings)
	s := &subscriber{link: l, every: settings.Every.Std(), now: channel.ClusterTime, values: channel.S.Readings.Values, cursor: channel.Cursor}
	s.markers = s.values.Markers()
	for _, name := range slices.Sorted(maps.Keys(settings.Nodes)) {
		n, err := parseNode(settings.Nodes[name])
		if err != nil {
			return nil, fmt.Errorf("opcua.nodes.%s %w", name, err)
		}
		s.variables = append(s.variables, variable{node: n, name: name})
	}
	return readings.Start(ctx, channel, l.host.Log(), s.run), nil
}

// subscriber maintains the subscription of one channel.
type subscriber struct {
	link      *link
	every     time.Duration
	now       func() time.Time
	variables []variable // an index is the client handle
	queue     *readings.Queue
	values    readings.Values
	markers   map[string]readings.Markers

	period      time.Duration // between keep-alives, as the server last revised it
	sequence    sequence
	heard       time.Time        // until when all changes have been received
	interrupted bool             // a gap lasts until the values resume
	unqueued    bool             // the server retains only the latest change of some variable, and reports no overflow
	renumbered  string           // the problem that pinNamespaces found
	cursor      connector.Cursor // can be nil
}

type variable struct {
	node
	name        string
	monitored   bool
	last        reading       // that was delivered
	hasValue    bool          // its last status is not bad
	awaited     bool          // it had a value before the interruption, and has had none since
	clockOffset time.Duration // of its last change; 0 if that is plausible
}

// attach starts as interrupted, because q has an open gap if the channel had an earlier subscription.
func (s *subscriber) attach(q *readings.Queue) {
	s.queue, s.heard, s.interrupted = q, s.now(), true
}

func (s *subscriber) run(ctx context.Context, q *readings.Queue) {
	s.attach(q)
	retry := backoff.Policy{First: time.Second, Max: 10 * time.Second}
	for wait := retry.First; ; wait = retry.Next(wait) {
		started := time.Now()
		err := s.subscribe(ctx)
		if ctx.Err() != nil {
			return
		}
		s.interrupt(err)
		if time.Since(started) > time.Minute {
			wait = retry.First
		}
		if !backoff.Sleep(ctx, wait) {
			return
		}
	}
}

// subscribe delivers changes until the session fails or ctx ends.
func (s *subscriber) subscribe(ctx context.Context) error {
	timeout := s.link.spec.Timeout.Std()
	connecting, cancel := context.WithTimeout(ctx, timeout)
	session, err := s.link.connect(connecting, max(s.period, s.every, keepAlive)+sessionGrace)
	if cancel(); err != nil {
		return err
	}
	defer session.Close()
	// Closing the session needs the response to the pending request, which a keep-alive provides.
	socket := session.channel.socket
	defer context.AfterFunc(ctx, func() { time.AfterFunc(keepAlive+closeWait, func() { _ = socket.Close() }) })()
	_ = socket.SetDeadline(time.Now().Add(timeout))
	if err = ignoreFault(session.readNamespaces()); err != nil {
		return err
	}
	s.pinNamespaces(ctx, session.namespaces)
	_ = socket.SetDeadline(time.Now().Add(timeout))
	count := uint32(max(1, keepAlive/s.every))
	created, err := expect[*ua.CreateSubscriptionResponse](session.call(&ua.CreateSubscriptionRequest{
		RequestedPublishingInterval: s.interval(), RequestedMaxKeepAliveCount: count, RequestedLifetimeCount: max(3*count, uint32(time.Minute/s.every)),
		MaxNotificationsPerPublish: maxChanges, PublishingEnabled: true,
	}))
	if err != nil {
		return fmt.Errorf("create the subscription: %w", err)
	}
	s.period, s.sequence = milliseconds(created.RevisedPublishingInterval*float64(created.RevisedMaxKeepAliveCount)), sequence{}
	s.unqueued = false
	silence, retry := s.period+timeout, backoff.Policy{First: time.Second, Max: retryNodes}
	var acks []*ua.SubscriptionAcknowledgement
	for monitorAt, wait := time.Now(), retry.First; err == nil && ctx.Err() == nil; {
		_ = socket.SetDeadline(time.Now().Add(silence))
		if time.Now().Before(monitorAt) {
			acks, err = s.publish(session, acks)
		} else {
			err = s.monitor(session, created.SubscriptionID)
			monitorAt, wait = time.Now().Add(wait), retry.Next(wait)
		}
		s.reportProblem()
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("the server sent no keep-alive for %s", silence)
	}
	return err
}

func (s *subscriber) interval() float64 { return float64(s.every) / float64(time.Millisecond) }

// monitor adds the variables that the subscription lacks.
func (s *subscriber) monitor(session *session, subscription uint32) error {
	var handles []int
	var nodes []node
	for i, v := range s.variables {
		if !v.monitored {
			handles, nodes = append(handles, i), append(nodes, v.node)
		}
	}
	ids, err := session.resolve(nodes...)
	if err != nil {
		return err
	}
	items := make([]*ua.MonitoredItemCreateRequest, len(ids))
	for i, id := range ids {
		items[i] = &ua.MonitoredItemCreateRequest{
			ItemToMonitor: valueOf(id), MonitoringMode: ua.MonitoringModeReporting,
			RequestedParameters: &ua.MonitoringParameters{ClientHandle: uint32(handles[i]), SamplingInterval: s.interval(), QueueSize: serverQueue, DiscardOldest: true},
		}
	}
	return inBatches(&session.monitorLimit, items, func(batch []*ua.MonitoredItemCreateRequest) error {
		_ = session.channel.socket.SetDeadline(time.Now().Add(s.link.spec.Timeout.Std()))
		r, err := expect[*ua.CreateMonitoredItemsResponse](session.call(&ua.CreateMonitoredItemsRequest{
			SubscriptionID: subscription, TimestampsToReturn: ua.TimestampsToReturnBoth, ItemsToCreate: batch,
		}))
		if len(batch) == 1 && hasStatus(err, ua.StatusBadTooManyMonitoredItems) {
			s.deliver(int(batch[0].RequestedParameters.ClientHandle), &ua.DataValue{Status: ua.StatusBadTooManyMonitoredItems}, "")
			return nil
		}
		if err == nil {
			err = checkCount(len(r.Results), len(batch))
		}
		if err != nil {
			return fmt.Errorf("monitor the variables: %w", err)
		}
		for i, result := range r.Results {
			handle := int(batch[i].RequestedParameters.ClientHandle)
			if s.variables[handle].monitored = qualityOf(result.StatusCode) != qualityBad; !s.variables[handle].monitored {
				s.deliver(handle, &ua.DataValue{Status: result.StatusCode}, "")
			} else if result.RevisedQueueSize <= 1 {
				s.unqueued = true
			}
		}
		return nil
	})
}

// publish waits for changes or a keep-alive, and returns what the next request must acknowledge.
func (s *subscriber) publish(session *session, acks []*ua.SubscriptionAcknowledgement) ([]*ua.SubscriptionAcknowledgement, error) {
	requested := s.now()
	r, err := expect[*ua.PublishResponse](session.call(&ua.PublishRequest{SubscriptionAcknowledgements: acks}))
	if err != nil {
		return nil, err
	}
	message := r.NotificationMessage
	if err = s.deliverAll(message); err != nil {
		return nil, err
	}
	if n := s.sequence.missed(message.SequenceNumber, len(message.NotificationData) == 0); n > 0 {
		return nil, fmt.Errorf("the server has discarded %d notifications", n) // a new subscription has the current values
	}
	s.endGapIfResumed()
	if now := s.now(); s.unqueued && now.Sub(requested) > s.period+maxDelay {
		s.queue.Gap(requested, now, "a response was delayed, and the server does not queue changes")
	}
	if !r.MoreNotifications {
		s.heard = requested // the response may have been delayed, so its arrival proves nothing
	}
	if len(message.NotificationData) == 0 {
		return nil, nil
	}
	return []*ua.SubscriptionAcknowledgement{{SubscriptionID: r.SubscriptionID, SequenceNumber: message.SequenceNumber}}, nil
}

func (s *subscriber) deliverAll(message *ua.NotificationMessage) error {
	for _, data := range message.NotificationData {
		switch n := data.Value.(type) {
		case *ua.DataChangeNotification:
			for _, item := range n.MonitoredItems {
				if int64(item.ClientHandle) >= int64(len(s.variables)) {
					return fmt.Errorf("the server reports a change for the unknown handle %d", item.ClientHandle)
				}
				s.deliver(int(item.ClientHandle), item.Value, "")
			}
		case *ua.StatusChangeNotification:
			return fmt.Errorf("the server has ended it with %s", statusName(n.Status))
		default:
			return errors.New("the server sent an unknown notification")
		}
	}
	return nil
}
