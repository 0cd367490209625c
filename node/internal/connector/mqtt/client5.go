package mqtt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/eclipse/paho.golang/paho"
	"github.com/eclipse/paho.golang/paho/session/state"
)

// client5 speaks MQTT 5.
type client5 struct {
	paho      *paho.Client
	state     *state.State
	maxPacket int     // that the broker accepts; 0 if it states no limit
	expiry    *uint32 // of the session in seconds, if the broker states one
	pingEvery *uint16 // the broker's Server Keep Alive in seconds, if it states one
}

// lateAcks suppresses the library's automatic acknowledgements. Its manual mode is not used,
// because it sends them on a timer and discards those that are pending at a disconnect.
type lateAcks struct{ *state.State }

func (lateAcks) Ack(*packets.Publish) error { return nil }

// noAuth ends enhanced authentication, which is never requested. The library panics if a broker
// uses it and no handler is set.
type noAuth struct{}

func (noAuth) Authenticate(*paho.Auth) *paho.Auth { return &paho.Auth{ReasonCode: firstFailure} }
func (noAuth) Authenticated()                     {}

func connect5(ctx context.Context, w *wire, o options) (client, bool, error) {
	c := &client5{state: state.NewInMemory()}
	config := paho.ClientConfig{
		Conn: w, Session: lateAcks{c.state}, AuthHandler: noAuth{}, PacketTimeout: noLimit, PingHandler: noPinger{},
		OnPublishReceived: []func(paho.PublishReceived) (bool, error){func(r paho.PublishReceived) (bool, error) {
			o.receive(c.received(r.Packet))
			return true, nil
		}},
	}
	c.paho = paho.NewClient(config)
	ack, err := c.paho.Connect(ctx, &paho.Connect{
		ClientID: o.clientID, CleanStart: o.expiry == 0, KeepAlive: uint16(seconds(o.keepAlive)),
		Username: o.username, UsernameFlag: o.username != "", Password: []byte(o.password), PasswordFlag: o.password != "",
		Properties: &paho.ConnectProperties{SessionExpiryInterval: new(seconds(o.expiry)), ReceiveMaximum: &o.window, RequestProblemInfo: true},
	})
	if ack != nil && ack.ReasonCode >= firstFailure {
		return nil, false, &rejection{text: "the broker rejected the connection: " + reason(ack.ReasonCode, ack.Properties.ReasonString), code: ack.ReasonCode}
	}
	if err != nil {
		return nil, false, err
	}
	if limit := ack.Properties.MaximumPacketSize; limit != nil {
		c.maxPacket = int(*limit)
	}
	c.expiry, c.pingEvery = ack.Properties.SessionExpiryInterval, ack.Properties.ServerKeepAlive
	// Otherwise, calls would wait for a reconnect until their timeout.
	context.AfterFunc(w.alive, func() { _ = c.state.Close() }) //nolint:contextcheck // it outlives the login
	return c, ack.SessionPresent, nil
}

// seconds rounds up.
func seconds(d time.Duration) uint32 {
	return uint32((d + time.Second - 1) / time.Second)
}

func (c *client5) received(p *paho.Publish) *message {
	header := &packets.Publish{PacketID: p.PacketID, QoS: p.QoS}
	m := &message{
		topic: p.Topic, payload: p.Payload, qos: p.QoS, retain: p.Retain, packetID: p.PacketID, duplicate: p.Duplicate(),
		contentType: p.Properties.ContentType, responseTopic: p.Properties.ResponseTopic, correlation: p.Properties.CorrelationData,
		ack: func() error { return c.state.Ack(header) },
	}
	if len(p.Properties.User) > 0 {
		m.headers = make(map[string]string, len(p.Properties.User))
		for _, property := range p.Properties.User {
			m.headers[property.Key] = property.Value
		}
	}
	return m
}

func (c *client5) subscribe(ctx context.Context, filter string, qos byte, retained bool) (byte, error) {
	const ifNew, never = 1, 2
	option := paho.SubscribeOptions{Topic: filter, QoS: qos, RetainHandling: never}
	if retained {
		option.RetainHandling = ifNew
	}
	ack, err := c.paho.Subscribe(ctx, &paho.Subscribe{Subscriptions: []paho.SubscribeOptions{option}})
	switch {
	case ack == nil:
		return 0, unsupported(err)
	case len(ack.Reasons) != 1:
		return 0, errors.New("the broker sent a malformed SUBACK")
	case ack.Reasons[0] >= firstFailure:
		return 0, &rejection{text: reason(ack.Reasons[0], ack.Properties.ReasonString)}
	}
	return ack.Reasons[0], nil
}

func (c *client5) unsubscribe(ctx context.Context, filter string) error {
	ack, err := c.paho.Unsubscribe(ctx, &paho.Unsubscribe{Topics: []string{filter}})
	if ack != nil && err != nil {
		return &rejection{text: reason(slices.Max(ack.Reasons), ack.Properties.ReasonString)}
	}
	return err
}

func (c *client5) publish(ctx context.Context, m *message) error {
	p := &paho.Publish{Topic: m.topic, QoS: m.qos, Retain: m.retain, Properties: &paho.PublishProperties{
		ContentType: m.contentType, ResponseTopic: m.responseTopic, CorrelationData: m.correlation,
	}}
	if m.expiry > 0 {
		p.Properties.MessageExpiry = new(seconds(m.expiry))
	}
	for _, name := range slices.Sorted(maps.Keys(m.headers)) {
		p.Properties.User.Add(name, m.headers[name])
	}
	p.Payload = m.payload
	if size := packetSize(p); c.maxPacket > 0 && size > c.maxPacket {
		return &rejection{text: fmt.Sprintf("the packet has %d bytes, but the broker accepts at most %d", size, c.maxPacket), unsent: true}
	}
	ack, err := c.paho.Publish(ctx, p)
	if ack != nil && ack.ReasonCode >= firstFailure {
		return &rejection{text: reason(ack.ReasonCode, ack.Properties.ReasonString)}
	}
	return unsupported(err)
}

func packetSize(p *paho.Publish) int {
	parts, _ := p.Packet().Buffers() // Publish reports the error
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	return size + len(fixedHeader(0, size))
}

// unsupported converts the error of a request that needs a feature which the broker lacks.
func unsupported(err error) error {
	if errors.Is(err, paho.ErrInvalidArguments) {
		return &rejection{text: err.Error(), unsent: true}
	}
	return err
}

func (c *client5) sessionLimit() (time.Duration, bool) {
	if c.expiry == nil {
		return 0, false
	}
	return time.Duration(*c.expiry) * time.Second, true
}

// keepAlive obeys Server Keep Alive (MQTT-3.2.2-21). More frequent pings are allowed, and detect a lost broker sooner.
func (c *client5) keepAlive(requested time.Duration) time.Duration {
	if c.pingEvery == nil || *c.pingEvery == 0 {
		return requested
	}
	return min(requested, time.Duration(*c.pingEvery)*time.Second)
}

func (c *client5) disconnect() {
	_ = c.paho.Disconnect(&paho.Disconnect{}) // the connection is closed in any case
}
