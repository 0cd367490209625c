package mqtt

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/url"
	"time"

	paho "github.com/eclipse/paho.mqtt.golang"
	"github.com/eclipse/paho.mqtt.golang/packets"
)

// client3 speaks MQTT 3.1.1.
type client3 struct {
	paho paho.Client
	wire *wire
}

// noStore replaces the library's packet store, which only serves its own reconnects.
type noStore struct{}

func (noStore) Open()                             {}
func (noStore) Put(string, packets.ControlPacket) {}
func (noStore) Get(string) packets.ControlPacket  { return nil }
func (noStore) All() []string                     { return nil }
func (noStore) Del(string)                        {}
func (noStore) Close()                            {}
func (noStore) Reset()                            {}

func connect3(ctx context.Context, w *wire, o options) (client, bool, error) {
	const version311 = 4
	settings := paho.NewClientOptions().
		AddBroker("tcp://broker.invalid:0"). // the library requires an address; w is used instead
		SetCustomOpenConnectionFn(func(*url.URL, paho.ClientOptions) (net.Conn, error) { return w, nil }).
		SetProtocolVersion(version311).SetClientID(o.clientID).SetUsername(o.username).SetPassword(o.password).
		SetCleanSession(o.expiry == 0).SetAutoReconnect(false).SetAutoAckDisabled(true).SetStore(noStore{}).
		SetKeepAlive(o.keepAlive).SetPingTimeout(noLimit).SetConnectTimeout(o.timeout).SetWriteTimeout(o.timeout).
		SetConnectionLostHandler(func(paho.Client, error) {}).
		SetDefaultPublishHandler(func(_ paho.Client, m paho.Message) {
			o.receive(&message{
				topic: m.Topic(), payload: m.Payload(), qos: m.Qos(), retain: m.Retained(), packetID: m.MessageID(), duplicate: m.Duplicate(),
				ack: func() error { m.Ack(); return nil },
			})
		})
	settings.Logger = slog.New(slog.DiscardHandler)
	c := &client3{paho: paho.NewClient(settings), wire: w}
	token := c.paho.Connect()
	<-token.Done() // the caller has bound the wire to ctx
	ack, ok := token.(*paho.ConnectToken)
	if !ok {
		return nil, false, errors.New("the MQTT library returned an unexpected result")
	}
	code, rejected := map[byte]byte{
		packets.ErrRefusedIDRejected: 0x85, packets.ErrRefusedServerUnavailable: 0x88,
		packets.ErrRefusedBadUsernameOrPassword: badCredentials, packets.ErrRefusedNotAuthorised: notAuthorized,
	}[ack.ReturnCode()]
	if rejected {
		text := "the broker rejected the connection: " + reason(code, "")
		if ack.ReturnCode() == packets.ErrRefusedIDRejected { // MQTT 3.1.1 has no code for it, so Mosquitto uses this one
			text += ", and whether mqtt.keep_alive exceeds the broker's limit"
		}
		return nil, false, &rejection{text: text, code: code}
	}
	if err := c.wait(ctx, token); err != nil {
		return nil, false, err
	}
	return c, ack.SessionPresent(), nil
}

func (c *client3) wait(ctx context.Context, token paho.Token) error {
	select {
	case <-token.Done():
		return token.Error()
	case <-c.wire.alive.Done():
		return c.wire.err()
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *client3) subscribe(ctx context.Context, filter string, qos byte, _ bool) (byte, error) {
	token := c.paho.Subscribe(filter, qos, nil)
	if err := c.wait(ctx, token); err != nil {
		return 0, err
	}
	if ack, ok := token.(*paho.SubscribeToken); ok {
		for _, granted := range ack.Result() {
			if granted < firstFailure {
				return granted, nil
			}
		}
	}
	return 0, &rejection{text: "MQTT 3.1.1 gives no reason; check the broker's access control list"}
}

func (c *client3) unsubscribe(ctx context.Context, filter string) error {
	return c.wait(ctx, c.paho.Unsubscribe(filter))
}

func (c *client3) publish(ctx context.Context, m *message) error {
	if err := c.wait(ctx, c.paho.Publish(m.topic, m.qos, m.retain, m.payload)); err != nil || m.qos > 0 {
		return err
	}
	return c.wire.err() // without a connection, the library discards QoS 0 messages and reports success
}

func (*client3) sessionLimit() (time.Duration, bool) { return 0, false }

func (*client3) keepAlive(requested time.Duration) time.Duration { return requested }

func (c *client3) disconnect() { c.paho.Disconnect(uint(closeTime.Milliseconds())) }
