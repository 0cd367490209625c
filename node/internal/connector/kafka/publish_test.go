package kafka_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/kafka"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/service"
)

func record(fields string) string { return `{"connection":"broker","topic":"orders",` + fields + `}` }

func TestPublish(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 8)
	c.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		request := r.(*kmsg.ProduceRequest)
		var batch kmsg.RecordBatch
		if err := batch.ReadFrom(request.Topics[0].Partitions[0].Records); err != nil || request.Acks != -1 || batch.ProducerID < 0 {
			t.Errorf("acks is %d and the producer ID %d (%v), want all replicas and idempotence", request.Acks, batch.ProducerID, err)
		}
		return nil, nil, false
	})
	b := c.open(nil, spec{"topic": topic})
	s := must(receive(t, b, nil))(t)
	byKey := kgo.StickyKeyPartitioner(nil).ForTopic(topic).Partition(&kgo.Record{Key: []byte("c1")}, 8)
	for offset, r := range []struct{ fields, body, meta string }{
		{`"key":"c1","json":{"a":1},"headers":{"h":"ä"}`, `{"a":1}`, `"headers":{"content-type":"application/json","h":"ä"},"key":"c1"`},
		{`"key":"c1","text":"","headers":{"Content-Type":"text/csv"}`, "", `"tombstone":false`},
		{`"key":"c1","tombstone":true`, "", `"tombstone":true`},
		{fmt.Sprintf(`"key_base64":"/w==","base64":"AA==","partition":%d`, byKey), "\x00", `"headers":{},"key_base64":"/w=="`},
	} {
		got := b.Must("kafka.publish", `{"connection":"broker",`+r.fields+`}`)
		if want := fmt.Sprintf(`{"topic":"orders","partition":%d,"offset":%d}`, byKey, offset); got != want {
			t.Errorf("%s: got %s, want %s", r.fields, got, want)
		}
		if meta := text(next(t, s, r.body).Meta); !strings.Contains(meta, r.meta) {
			t.Errorf("%s: the metadata %s lacks %s", r.fields, meta, r.meta)
		}
	}
}

func TestPublishErrors(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	b := c.open(nil, spec{"max_message": "1KiB"})
	for fields, want := range map[string]string{
		`"key":"a"`: "exactly one of", `"tombstone":true`: "requires a key", `"json":1,"key":"a","key_base64":""`: "only one of",
		`"json":1,"partition":-1`: "negative", `"json":1,"partition":1`: "no such partition",
	} {
		b.Refused("kafka.publish", record(fields), service.CodeArguments, want)
	}
	b.Refused("kafka.publish", `{"connection":"broker","json":1}`, service.CodeArguments, "topic is required")
	b.Refused("kafka.publish", `{"connection":"broker","json":1,"topic":"a b"}`, service.CodeArguments, "is invalid")
	b.Refused("kafka.publish", record(`"json":1,"key":"`+strings.Repeat("k", 2000)+`"`), service.CodeTooLarge, "kafka.max_message")
	b.Refused("kafka.publish", `{"connection":"broker","json":1,"topic":"later"}`, service.CodeOutgoing, "does not exist")
	check(t, c.CreateTopic("later", 1, nil))
	b.Must("kafka.publish", `{"connection":"broker","json":1,"topic":"later"}`)
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.TopicAuthorizationFailed})
	b.Refused("kafka.publish", record(`"json":1`), service.CodeOutgoing, "ACLs")
	b.Must("kafka.publish", record(`"json":1`))
}

func TestCanceledCallerDoesNotFailOthers(t *testing.T) {
	t.Parallel()
	b := newCluster(t, 1).open(nil, nil)
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			for range 10 {
				ctx, cancel := context.WithCancel(t.Context())
				all.Go(func() { _, _ = b.Do(ctx, "kafka.publish", record(`"json":0`)) })
				all.Go(cancel)
				if _, err := b.Do(t.Context(), "kafka.publish", record(`"json":1`)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
}

// A record whose call has timed out is not stored when the broker recovers.
func TestTimeoutLeavesNoRecordBuffered(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for _, outage := range []string{"stopped", "no response", "no replicas"} {
		t.Run(outage, func(t *testing.T) {
			t.Parallel()
			var proxy *sourcetest.Proxy
			c := newProxiedCluster(t, 1, func(target string) int { proxy = sourcetest.NewProxy(t, target); return proxy.Port })
			b := c.open(spec{"timeout": "2s"}, nil)
			b.Must("kafka.publish", record(`"text":"before"`))
			restore := func() {}
			switch outage {
			case "stopped":
				proxy.Stop()
			case "no response":
				var silent atomic.Bool
				silent.Store(true)
				c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
					c.KeepControl()
					return nil, nil, silent.Load()
				})
				restore = func() { silent.Store(false) }
			default:
				restore = c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1}).Remove
			}
			if err := b.Refused("kafka.publish", record(`"text":"expired"`), service.CodeOutgoing, ""); connectortest.Detail(err, "sent") != "true" {
				t.Errorf("the outcome should be unknown: %v", err.Details)
			}
			if outage == "stopped" {
				if err := b.Refused("kafka.publish", record(`"text":"unsent"`), service.CodeOutgoing, "TCP failed"); connectortest.Detail(err, "sent") != "false" {
					t.Errorf("the second record should not be sent: %v", err.Details)
				}
			}
			// The broker may store a retry that was sent just before the timeout, so it recovers only after that.
			proxy.Stop()
			c.drain()
			restore()
			proxy.Start()
			testkit.Eventually(t, "publishing resumes", func() bool {
				_, err := b.Do(t.Context(), "kafka.publish", record(`"text":"after"`))
				return err == nil
			})
			s := must(receive(t, c.open(nil, nil), nil))(t)
			next(t, s, "before")
			next(t, s, "after")
		})
	}
}

func TestTLSAndSASL(t *testing.T) {
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "CA", CA: true})
	cert, pool := testkit.Issue(t, ca, testkit.Wanted{Subject: "both", Hosts: []string{"127.0.0.1"}}), x509.NewCertPool()
	pool.AddCert(ca.Leaf)
	c := newCluster(t, 1, kfake.EnableSASL(),
		kfake.Superuser("PLAIN", "u", "plain-secret"), kfake.Superuser("SCRAM-SHA-256", "u", "256-secret"), kfake.Superuser("SCRAM-SHA-512", "u", "512-secret"),
		kfake.TLS(&tls.Config{
			Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Leaf.Raw}, PrivateKey: cert.Key}},
			ClientCAs:    pool, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12,
		}))
	mutual := spec{"ca": ca.Cert, "cert": cert.Cert, "key": cert.PKCS}
	for name, k := range map[string]struct {
		tls                  spec
		sasl, password, want string
	}{
		"plain":          {mutual, "plain", "plain-secret", ""},
		"SCRAM-256":      {mutual, "scram-sha-256", "256-secret", ""},
		"SCRAM-512":      {mutual, "scram-sha-512", "512-secret", ""},
		"password":       {mutual, "scram-sha-512", "wrong-secret", "login failed"},
		"unknown CA":     {spec{}, "plain", "plain-secret", "TLS failed"},
		"no certificate": {spec{"ca": ca.Cert}, "plain", "plain-secret", "tls.cert"},
		"no TLS":         {spec{"mode": "none"}, "plain", "plain-secret", "tls.mode"},
	} {
		t.Run(name, func(t *testing.T) {
			b := connectortest.New(t, kafka.Connector{})
			define(b, c.connection(spec{"tls": k.tls, "username": "u", "password": k.password}, spec{"sasl": k.sasl}))
			_, err := b.Ping(t.Context(), "broker")
			if wantError(t, err, k.want); k.want == "" {
				b.Must("kafka.publish", record(`"json":1`))
			}
		})
	}
}

// kfake has no OAUTHBEARER, so the test responds to the two SASL requests itself.
func TestRejectedTokenIsReplaced(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		switch r := r.(type) {
		case *kmsg.SASLHandshakeRequest:
			return r.ResponseKind(), nil, r.Mechanism == "OAUTHBEARER"
		case *kmsg.SASLAuthenticateRequest:
			response := r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
			if !strings.Contains(string(r.SASLAuthBytes), "auth=Bearer new-secret\x01identityPoolId=pool-1\x01logicalCluster=lkc-1\x01\x01") {
				response.ErrorCode, response.ErrorMessage = kerr.SaslAuthenticationFailed.Code, new("expired: old-secret")
			}
			return response, nil, true
		}
		return nil, nil, false
	})
	b := connectortest.New(t, kafka.Connector{})
	b.Vault["oauth2:login"] = "old-secret"
	b.Put(connectortest.Specs{"broker": text(c.connection(spec{"security": "login"}, spec{
		"sasl": "oauth", "sasl_extensions": spec{"logicalCluster": "lkc-1", "identityPoolId": "pool-1"},
	}))})
	_, err := b.Ping(t.Context(), "broker")
	wantError(t, err, "login failed")
	b.Vault["oauth2:login:next"] = "new-secret"
	b.Must("kafka.publish", record(`"json":1`))
}

func TestAdvertisedBrokersAreGuarded(t *testing.T) {
	t.Parallel()
	hosts := []string{"127.0.0.1:0", "127.0.0.2:0"}
	c := newCluster(t, 1, kfake.NumBrokers(2), kfake.ListenFn(func(network, _ string) (net.Listener, error) {
		l, err := new(net.ListenConfig).Listen(t.Context(), network, hosts[0])
		if err != nil {
			t.Skipf("no second loopback address: %v", err)
		}
		hosts = hosts[1:]
		return l, nil
	}))
	b := c.open(nil, nil)
	b.Refused("kafka.publish", record(`"json":1`), service.CodeNotAllow, "127.0.0.2")
	_, err := receive(t, b, nil)
	wantError(t, err, "advertised broker")
	c.open(spec{"allow": []string{"127.0.0.0/8"}}, nil).Must("kafka.publish", record(`"json":1`))
}

// The topic's limit applies to a batch, so only a record that exceeds it alone may fail.
func TestRejectedBatchIsSplit(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	c := newCluster(t, 1)
	check(t, c.DeleteTopic(topic))
	check(t, c.CreateTopic(topic, 2, map[string]string{"max.message.bytes": "10000"}))
	b := c.open(nil, spec{"compression": "none"})
	const callers, each = 32, 6
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for i := range each {
				oversized := caller%8 == 0 && i == 1
				size := map[bool]int{false: 4000, true: 11000}[oversized]
				_, err := b.Do(t.Context(), "kafka.publish", record(fmt.Sprintf(`"key":"%d","text":"%0*d"`, caller, size, i)))
				if e := service.AsError(err); (e != nil) != oversized || oversized && e.Code != service.CodeTooLarge {
					t.Errorf("publishing %d bytes gave the error %v", size, err)
				}
			}
		})
	}
	all.Wait()
	s := must(receive(t, b, nil))(t)
	const stored = callers*each - callers/8
	wantBacklog(t, s, stored)
	latest := map[string]string{}
	for range stored {
		d := must(tryNext(t, s))(t)
		if string(d.Body) <= latest[d.Key] {
			t.Errorf("the record %s is a duplicate or out of order", d.ID)
		}
		latest[d.Key] = string(d.Body)
	}
}
