package mqtt_test

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func (f *fixture) ping() error {
	h, err := f.Ping(f.t.Context(), "broker")
	if err == nil && h.State != outgoing.Up {
		err = errors.New(h.LastError)
	}
	return err
}

func TestPublishProperties(t *testing.T) {
	t.Parallel()
	f := newFixture(t, testservers.Mosquitto(t, nil).Port, 5, nil)
	s := f.open(plant)
	f.Must("mqtt.publish", `{"connection":"broker","topic":"plant/Kühl raum","json":{"t":4},"qos":2,"headers":{"unit":"°C"},
		"response_topic":"replies/1","correlation_data":"AAE=","expires_ms":60000}`)
	d := s.next(`{"t":4}`)
	want := `{"mqtt":{"content_type":"application/json","correlation_data":"AAE=","duplicate":false,"headers":{"unit":"°C"},` +
		`"qos":1,"response_topic":"replies/1","retained":false,"topic":"plant/Kühl raum"}}`
	if got := encode(t, d.Meta); got != want || d.Type != "application/json" {
		t.Errorf("type %q, metadata\n%s, want\n%s", d.Type, got, want)
	}
	f.Must("mqtt.publish", `{"connection":"broker","topic":"plant/a","base64":"AP8="}`)
	f.Must("mqtt.publish", `{"connection":"broker","topic":"plant/a"}`)
	s.consume("\x00\xff", "")
}

func TestInvalidArguments(t *testing.T) {
	t.Parallel()
	f := newFixture(t, testkit.Port(t), 3, nil)
	for args, want := range map[string]string{
		`"topic":""`:                                   "without +, #",
		`"topic":"a/#"`:                                "without +, #",
		`"topic":"a\u0000"`:                            "control characters",
		`"topic":"a","qos":3`:                          "expected 0, 1 or 2",
		`"topic":"a","text":"x","json":1`:              "only one of",
		`"topic":"a","base64":"?"`:                     "not valid base64",
		`"topic":"a","headers":{"a":"\n"}`:             "control character",
		`"topic":"a","headers":{"a":"b"}`:              "require MQTT 5",
		`"topic":"a","response_topic":"+"`:             "response_topic",
		`"topic":"a","expires_ms":-1`:                  "expires_ms",
		`"topic":"` + strings.Repeat("a", 1<<16) + `"`: "topic is",
		`"topic":"a","json":{"$blob":"sbxblob_ABCDEFGHIJKLMNOPQRSTUVWXYZ"}`: "contains a blob",
	} {
		f.Refused("mqtt.publish", `{"connection":"broker",`+args+`}`, service.CodeArguments, want)
	}
}

func TestRejectedPublications(t *testing.T) {
	t.Parallel()
	f := newFixture(t, restricted(t).Port, 5, nil)
	for _, qos := range []string{"1", "2"} {
		f.Refused("mqtt.publish", `{"connection":"broker","topic":"office/a","qos":`+qos+`}`, service.CodeOutgoing, "not authorized")
	}
	f.Becomes("broker", outgoing.Up)

	f = newFixture(t, testservers.Mosquitto(t, nil, "max_packet_size 200", "max_qos 1", "retain_available false").Port, 5, nil)
	for args, want := range map[string]string{
		`"text":"` + strings.Repeat("x", 200) + `"`: "accepts at most 200", `"qos":2`: "maximum QoS is 1", `"retain":true`: "retained",
	} {
		if err := f.Refused("mqtt.publish", `{"connection":"broker","topic":"a",`+args+`}`, service.CodeOutgoing, want); connectortest.Detail(err, "sent") != "false" {
			t.Errorf("%s: the details are %v", args, err.Details)
		}
	}
	f.publish("a", "fits", nil)
}

func TestPublishThroughOutages(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		proxy := sourcetest.NewProxy(t, testservers.Mosquitto(t, nil).Address())
		f := newFixture(t, proxy.Port, version, spec{"timeout": "1s"})
		args := encode(t, spec{"connection": "broker", "topic": "a", "text": strings.Repeat("x", 1<<20)})
		fails := func(part, sent string) {
			t.Helper()
			if err := f.Refused("mqtt.publish", args, service.CodeOutgoing, part); connectortest.Detail(err, "sent") != sent {
				t.Errorf("%v: the details are %v, want sent=%s", err, err.Details, sent)
			}
		}
		recovers := func() {
			t.Helper()
			testkit.Eventually(t, "publishing succeeds", func() bool { _, err := f.Do(context.Background(), "mqtt.publish", args); return err == nil })
		}
		recovers()
		proxy.Freeze()
		fails("was not confirmed", "true")
		fails("did not respond in time", "false")
		f.Becomes("broker", outgoing.Down)
		proxy.Thaw()
		recovers()
		proxy.Stop()
		testkit.Eventually(t, "the broken connection is noticed", func() bool { return f.ping() != nil })
		fails("TCP failed", "false")
		proxy.Start()
		recovers()
	})
}

func TestLogin(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "CA", CA: true})
		server := testkit.Issue(t, ca, testkit.Wanted{Subject: "broker", Hosts: []string{"127.0.0.1"}})
		client := testkit.Issue(t, ca, testkit.Wanted{Subject: "client"})
		port := testservers.Mosquitto(t,
			map[string]string{"ca.pem": ca.Cert, "cert.pem": server.Cert, "key.pem": server.PKCS, "passwords": "plant:pässword-1\n"},
			"cafile DIR/ca.pem", "certfile DIR/cert.pem", "keyfile DIR/key.pem", "require_certificate true",
			"password_file DIR/passwords", "allow_anonymous false").Port
		web := httptest.NewServer(http.NotFoundHandler())
		defer web.Close()
		mutual := spec{"ca": ca.Cert, "cert": client.Cert, "key": spec{"ref": "env:KEY"}}
		for name, c := range map[string]struct {
			change spec
			want   string
		}{
			"valid":          {spec{}, ""},
			"wrong password": {spec{"password": spec{"ref": "env:WRONG"}}, "login failed: the broker rejected the connection: not authorized"},
			"unknown CA":     {spec{"tls": spec{"cert": client.Cert, "key": spec{"ref": "env:KEY"}}}, "TLS failed"},
			"no certificate": {spec{"tls": spec{"ca": ca.Cert}}, "tls"},
			"no TLS":         {spec{"tls": spec{"mode": "none"}}, "check the port, the tls settings"},
			"not MQTT":       {spec{"tls": spec{"mode": "none"}, "port": netip.MustParseAddrPort(web.Listener.Addr().String()).Port(), "timeout": "1s"}, "check the port"},
			"not allowed":    {spec{"allow": []string{}}, "TCP failed"},
		} {
			settings := spec{"tls": mutual, "username": "plant", "password": spec{"ref": "env:RIGHT"}}
			maps.Copy(settings, c.change)
			f := newFixtureWith(t, port, version, settings, connectortest.Vault{"KEY": client.PKCS, "RIGHT": "pässword-1", "WRONG": "pässword-2"})
			err := f.ping()
			if c.want == "" && err == nil {
				s := f.open(plant)
				f.publish("plant/a", "1", nil)
				s.consume("1")
			} else if c.want == "" || err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error()+f.Log.String(), "pässword") {
				t.Errorf("%s: %v, want %q and no password", name, err, c.want)
			}
		}
	})
}
