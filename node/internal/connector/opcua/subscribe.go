package opcua

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	keepAlive    = 2 * time.Second // how often a server without changes must respond
	retryNodes   = 30 * time.Second
	serverQueue  = 100  // changes of one variable that the server retains between two responses
	itemsPerCall = 100  // small servers limit this
	maxChanges   = 1000 // in one response
)

// SingleConsumer implements [connector.Singleton]: each node would deliver the same changes.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	settings := connector.SettingsOf[channelSettings](channel.S.Settings)
	s := &subscriber{link: l, every: settings.Every.Std(), now: channel.ClusterTime}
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
}

type variable struct {
	node
	name      string
	monitored bool
	badStatus string // of the last delivered reading; empty unless its quality was bad
}

// change is the input of the channel's service.
type change struct {
	Name string `json:"name"`
	reading
	Overflow bool `json:"overflow,omitempty"`
}

func (s *subscriber) run(ctx context.Context, q *readings.Queue) {
	s.queue = q
	retry := backoff.Policy{First: time.Second, Max: 10 * time.Second}
	for wait := retry.First; ; wait = retry.Next(wait) {
		started := time.Now()
		err := s.subscribe(ctx)
		if ctx.Err() != nil {
			return
		}
		q.Report("the subscription is interrupted: " + err.Error())
		for i := range s.variables {
			s.variables[i].monitored = false
			s.deliver(i, &ua.DataValue{Status: ua.StatusBadNoCommunication}, err.Error())
		}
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
	session, err := s.link.connect(connecting)
	if cancel(); err != nil {
		return err
	}
	defer session.Close()
	// Closing the session needs the response to the pending request, which a keep-alive provides.
	socket := session.channel.socket
	defer context.AfterFunc(ctx, func() { time.AfterFunc(keepAlive+closeWait, func() { _ = socket.Close() }) })()
	_ = socket.SetDeadline(time.Now().Add(timeout))
	count := uint32(max(1, keepAlive/s.every))
	created, err := expect[*ua.CreateSubscriptionResponse](session.call(&ua.CreateSubscriptionRequest{
		RequestedPublishingInterval: s.interval(), RequestedMaxKeepAliveCount: count, RequestedLifetimeCount: max(3*count, uint32(time.Minute/s.every)),
		MaxNotificationsPerPublish: maxChanges, PublishingEnabled: true,
	}))
	if err != nil {
		return fmt.Errorf("create the subscription: %w", err)
	}
	silence := milliseconds(created.RevisedPublishingInterval*float64(created.RevisedMaxKeepAliveCount)) + timeout
	var acks []*ua.SubscriptionAcknowledgement
	for monitorAt := time.Now(); err == nil && ctx.Err() == nil; {
		if _ = socket.SetDeadline(time.Now().Add(silence)); time.Now().Before(monitorAt) {
			acks, err = s.publish(session, acks)
		} else {
			monitorAt, err = time.Now().Add(retryNodes), s.monitor(session, created.SubscriptionID)
		}
		s.reportBad()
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
	for batch := range slices.Chunk(items, itemsPerCall) {
		r, err := expect[*ua.CreateMonitoredItemsResponse](session.call(&ua.CreateMonitoredItemsRequest{
			SubscriptionID: subscription, TimestampsToReturn: ua.TimestampsToReturnBoth, ItemsToCreate: batch,
		}))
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
			}
		}
	}
	return nil
}

// publish waits for changes or a keep-alive, and returns what the next request must acknowledge.
func (s *subscriber) publish(session *session, acks []*ua.SubscriptionAcknowledgement) ([]*ua.SubscriptionAcknowledgement, error) {
	r, err := expect[*ua.PublishResponse](session.call(&ua.PublishRequest{SubscriptionAcknowledgements: acks}))
	if err != nil || len(r.NotificationMessage.NotificationData) == 0 {
		return nil, err
	}
	for _, data := range r.NotificationMessage.NotificationData {
		switch n := data.Value.(type) {
		case *ua.DataChangeNotification:
			for _, item := range n.MonitoredItems {
				if int64(item.ClientHandle) >= int64(len(s.variables)) {
					return nil, fmt.Errorf("the server reports a change for the unknown handle %d", item.ClientHandle)
				}
				s.deliver(int(item.ClientHandle), item.Value, "")
			}
		case *ua.StatusChangeNotification:
			return nil, fmt.Errorf("the server has ended it with %s", statusName(n.Status))
		default:
			return nil, errors.New("the server sent an unknown notification")
		}
	}
	return []*ua.SubscriptionAcknowledgement{{SubscriptionID: r.SubscriptionID, SequenceNumber: r.NotificationMessage.SequenceNumber}}, nil
}

// deliver queues a reading, unless it repeats a bad status. cause explains a status that is not the server's.
func (s *subscriber) deliver(handle int, value *ua.DataValue, cause string) {
	v := &s.variables[handle]
	c := change{v.name, newReading(v.node, value, s.now()), value.Status&overflowBits == overflowBits}
	c.Error = cmp.Or(c.Error, cause)
	badStatus := ""
	if c.Quality == qualityBad {
		badStatus = c.Status
	}
	if badStatus != "" && badStatus == v.badStatus {
		return
	}
	body, err := json.Marshal(c)
	if err != nil {
		s.link.host.Log().Error("cannot encode a reading", "variable", v.name, "error", err)
	} else if s.queue.Add(body) {
		v.badStatus = badStatus
	}
}

// reportBad reports the first variable with bad quality as the channel's problem.
func (s *subscriber) reportBad() {
	problem := ""
	if i := slices.IndexFunc(s.variables, func(v variable) bool { return v.badStatus != "" }); i >= 0 {
		problem = fmt.Sprintf("cannot read %s: %s", s.variables[i].name, s.variables[i].badStatus)
	}
	s.queue.Report(problem)
}
