package amqp_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/amqp"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/service"
)

func to(queue, more string) string {
	return fmt.Sprintf(`{"connection":"broker","routing_key":%q%s}`, queue, more)
}

func TestInvalidArguments(t *testing.T) {
	b := connectortest.New(t, amqp.Connector{})
	b.Put(connectortest.Specs{"broker": text(spec{
		"type": "amqp", "host": "127.0.0.1", "port": testkit.Port(t), "username": "u", "amqp": spec{"max_message": "1KiB"},
	})})
	for more, want := range map[string]string{
		`,"json":1,"text":"a"`:                     "only one of",
		`,"base64":"?"`:                            "base64 is invalid",
		`,"priority":256`:                          "priority",
		`,"expires_ms":-1`:                         "expires_ms",
		`,"id":"` + strings.Repeat("x", 256) + `"`: "AMQP allows 255",
		`,"headers":{"a":1e999}`:                   "out of range",
		`,"headers":{"a":[` + strings.Repeat("1,", 5000) + `1]}`:                     "exceed 64KiB",
		`,"headers":{"a":` + strings.Repeat("[", 20) + strings.Repeat("]", 20) + `}`: "nesting",
	} {
		b.Refused("amqp.publish", to("q", more), service.CodeArguments, want)
	}
	b.Refused("amqp.call", to("q", `,"reply_to":"r"`), service.CodeArguments, "reply_to")
	b.Refused("amqp.publish", to("q", `,"text":"`+strings.Repeat("x", 1025)+`"`), service.CodeTooLarge, "amqp.max_message")
}

func TestPublishProperties(t *testing.T) {
	t.Parallel()
	p := newPeer(t).declare(nil)
	b := open(t, spec{"amqp": spec{"routing_key": p.queue, "priority": 3, "expiration": "1h", "app_id": "shop", "content_type": "application/xml"}})
	describe := func(d amqp091.Delivery) string {
		return fmt.Sprint(string(d.Body), "|", d.ContentType, "|", d.DeliveryMode, d.Priority, "|", d.Expiration, "|", d.AppId, "|", d.CorrelationId, d.Type, d.Headers)
	}
	result := b.Must("amqp.publish", `{"connection":"broker","text":"<ä/>"}`)
	d := p.get(true)
	if got, want := describe(d), "<ä/>|application/xml|2 3|3600000|shop|map[]"; got != want || result != `{"id":"`+d.MessageId+`"}` {
		t.Errorf("with defaults: got %s and %s, want %s", got, result, want)
	}
	b.Must("amqp.publish", `{"connection":"broker","json":{"a":1},"persistent":false,"priority":0,"expires_ms":0,"app_id":"x",
		"correlation_id":"c","type":"t","headers":{"n":9007199254740993,"o":{"l":[1.5,true,null]}}}`)
	if got, want := describe(p.get(true)), `{"a":1}|application/json|1 0||x|ctmap[n:9007199254740993 o:map[l:[1.5 true <nil>]]]`; got != want {
		t.Errorf("with arguments: got %s, want %s", got, want)
	}
}

// Each caller gets the outcome of its own message, while other messages fail in every way.
func TestConcurrentPublishers(t *testing.T) {
	t.Parallel()
	p, b := newPeer(t).declare(nil), open(t, nil)
	full := newPeer(t).declare(amqp091.Table{"x-max-length": int64(0), "x-overflow": "reject-publish"})
	var all sync.WaitGroup
	for range 8 {
		for args, want := range map[string]string{
			to(p.queue, `,"id":"same"`):          "",
			to("nowhere", `,"mandatory":false`):  "",
			to("nowhere", `,"id":"same"`):        "no queue is bound",
			to(full.queue, ""):                   "did not accept",
			to(p.queue, `,"exchange":"missing"`): "no exchange 'missing'",
		} {
			all.Go(func() {
				for range 10 {
					_, err := b.Do(t.Context(), "amqp.publish", args)
					if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Message, want) {
						t.Errorf("%s: got %v, want %q", args, err, want)
					}
				}
			})
		}
	}
	all.Wait()
	for i := range 80 { // more routes than stay open
		check(t, p.ExchangeDeclare(fmt.Sprint(p.queue, i), "fanout", false, true, false, false, nil))
		b.Must("amqp.publish", to("", fmt.Sprintf(`,"mandatory":false,"exchange":"%s%d"`, p.queue, i)))
	}
	if got, health := p.depth(), b.HealthOf("broker"); got != 80 || health.State != "up" {
		t.Errorf("the queue has %d messages and the connection is %s, want 80 and up", got, health.State)
	}
}

func TestPing(t *testing.T) {
	t.Parallel()
	r := rabbit(t)
	client := testkit.Issue(t, r.CA, testkit.Wanted{Subject: r.User})
	mutual := spec{"ca": r.CA.Cert, "cert": client.Cert, "key": client.PKCS}
	for name, c := range map[string]struct {
		more spec
		want string
	}{
		"TLS":            {spec{"port": r.TLSPort, "tls": mutual}, ""},
		"external":       {spec{"port": r.TLSPort, "tls": mutual, "username": "", "password": "", "amqp": spec{"auth": "external"}}, ""},
		"no certificate": {spec{"port": r.TLSPort, "tls": spec{"ca": r.CA.Cert}}, "cert"},
		"unknown CA":     {spec{"port": r.TLSPort, "tls": spec{}}, "TLS failed"},
		"TLS port":       {spec{"port": r.TLSPort}, "without TLS"},
		"closed port":    {spec{"port": testkit.Port(t)}, "TCP failed"},
		"guard":          {spec{"allow": []string{}}, "allow"},
		"password":       {spec{"password": "wrong-secret"}, "login failed: the broker rejected the credentials"},
		"virtual host":   {spec{"amqp": spec{"vhost": "other"}}, "permission failed"},
		"exchange":       {spec{"amqp": spec{"exchange": "missing"}}, "check amqp.exchange: NOT_FOUND"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := open(t, c.more).Ping(t.Context(), "broker")
			if c.want == "" {
				check(t, err)
				return
			}
			if wantError(t, err, c.want); strings.Contains(fmt.Sprint(err), "-secret") {
				t.Errorf("the error reveals the password: %v", err)
			}
		})
	}
}

func TestFrozenBrokerEndsAtTimeout(t *testing.T) {
	t.Parallel()
	p, proxy := newPeer(t).declare(nil), sourcetest.NewProxy(t, rabbit(t).Address())
	b := open(t, spec{"port": proxy.Port, "timeout": "1s", "amqp": spec{"heartbeat": "1h"}})
	succeeds := func() error {
		if _, err := b.Do(t.Context(), "amqp.publish", to(p.queue, "")); err != nil {
			return err
		}
		return nil
	}
	testkit.Succeeds(t, succeeds)
	proxy.Freeze()
	timesOut := func(size int, sent string) {
		t.Helper()
		err := b.Refused("amqp.publish", to(p.queue, `,"text":"`+strings.Repeat("x", size)+`"`), service.CodeOutgoing, "did not respond")
		if got := connectortest.Detail(err, "sent"); got != sent {
			t.Errorf("sent is %s, want %s", got, sent)
		}
	}
	timesOut(8<<20, "true") // the write blocks
	timesOut(1, "false")    // the handshake blocks
	proxy.Thaw()
	testkit.Succeeds(t, succeeds)
}

func TestResourceAlarm(t *testing.T) {
	r, p, b := rabbit(t), newPeer(t).declare(nil), open(t, spec{"timeout": "1s"})
	testkit.Succeeds(t, func() error { _, err := b.Ping(t.Context(), "broker"); return err })
	r.Eval(t, `rabbit_alarm:set_alarm({{resource_limit, disk, node()}, []})`)
	clearAlarm := func() { r.Eval(t, `rabbit_alarm:clear_alarm({resource_limit, disk, node()})`) }
	defer clearAlarm()
	testkit.Eventually(t, "the broker blocks", func() bool {
		_, err := b.Do(t.Context(), "amqp.publish", to("nowhere", `,"mandatory":false`))
		return err != nil && strings.Contains(err.Message, "blocking publishers")
	})
	if err := b.Refused("amqp.publish", to(p.queue, `,"text":"blocked"`), service.CodeOutgoing, "disk"); connectortest.Detail(err, "sent") != "false" {
		t.Errorf("the message was sent to a blocked broker: %v", err.Details)
	}
	_, err := b.Ping(t.Context(), "broker")
	wantError(t, err, "blocking publishers")
	clearAlarm()
	testkit.Eventually(t, "publishing resumes", func() bool {
		_, err := b.Do(t.Context(), "amqp.publish", to(p.queue, `,"text":"later"`))
		return err == nil
	})
	if got := string(p.get(true).Body); got != "later" {
		t.Errorf("the queue starts with %q, want later", got)
	}
}

func TestCall(t *testing.T) {
	t.Parallel()
	p, b := newPeer(t).declare(nil), open(t, spec{"amqp": spec{"max_message": "1KiB"}})
	b.Refused("amqp.call", to(newPeer(t).declare(nil).queue, `,"timeout_ms":1000`), service.CodeTimeout, "")
	b.Refused("amqp.call", to("nowhere", ""), service.CodeOutgoing, "no queue is bound")

	source := must(receive(t, b, spec{"max_in_flight": 50, "amqp": spec{"queue": p.queue}}))(t)
	ctx, cancel := context.WithCancel(t.Context())
	var serving, callers sync.WaitGroup
	defer serving.Wait()
	defer cancel()
	serving.Go(func() {
		for d, err := source.Next(ctx); err == nil; d, err = source.Next(ctx) {
			verdict, response := connector.Done, d.Body
			switch string(d.Body) {
			case "400", "500":
				verdict, response = connector.Dead, fmt.Appendf(nil, `{"status":%s,"code":"bad","error":"details"}`, d.Body)
			case "large":
				response = make([]byte, 1<<20)
			}
			serving.Go(func() { _ = d.Settle(ctx, verdict, response) })
		}
	})
	for i := range 20 {
		callers.Go(func() {
			got, err := b.Do(ctx, "amqp.call", to(p.queue, fmt.Sprintf(`,"json":[%d]`, i)))
			if want := fmt.Sprintf(`{"json":[%d],"content_type":"application/json","headers":{}}`, i); got != want {
				t.Errorf("got %s, %v; want %s", got, err, want)
			}
		})
	}
	callers.Wait()
	b.Refused("amqp.call", to(p.queue, `,"json":400`), service.CodeOutgoing, "bad: details")
	b.Refused("amqp.call", to(p.queue, `,"json":500`), service.CodeOutgoing, "bad: the service failed")
	b.Refused("amqp.call", to(p.queue, `,"text":"large"`), service.CodeTooLarge, "amqp.max_message")
	if got := b.Must("amqp.call", to(p.queue, `,"base64":"/w=="`)); !strings.Contains(got, `"base64":"/w=="`) {
		t.Errorf("a binary reply is %s", got)
	}
}
