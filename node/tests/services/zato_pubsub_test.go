package services_test

import (
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

const pubsubServices = `import json
from dataclasses import dataclass
from zato.server.service import Model, Service

@dataclass(init=False)
class Event(Model):
    id: str

class Show(Service):
    name = 'p.show'
    def handle(self):
        payload = self.request.payload
        self.kvdb.conn.rpush('seen', 'Event:' + payload.id if isinstance(payload, Event) else 'shown:' + repr(payload))

class Declared(Service):
    name = 'p.declared'
    input = 'id'
    def handle(self):
        self.kvdb.conn.rpush('seen', 'declared:' + self.request.input.id)

class Record(Service):
    name = 'p.record'
    def handle(self):
        self.kvdb.conn.rpush('seen', json.loads(self.request.payload)['id'])

class Run(Service):
    name = 'p.run'
    def handle(self):
        step = self.request.http.GET['step']
        if step == 'later':
            self.publish('p.record', {'id': 'later'})
        elif step == 'forms':
            self.publish('p.show', Event.from_dict({'id': 'model'}))
            self.publish('p.declared', {'id': 'x'})
        elif step == 'typo':
            self.publish('p.recrod', {'id': 'typo'})
        elif step == 'own':
            self.pubsub.subscribe('/audit/log', 'mine')
            self.publish('/audit/log', 'low')
            self.publish('/Audit/log', 'high', priority=9)
            reads = [self.pubsub.get_messages('mine', 1), self.pubsub.get_messages('/audit/log', 'mine'), self.pubsub.get_messages('mine')]
            self.pubsub.unsubscribe('/audit/log', 'mine')
            self.response.payload = repr([[m['data'] for m in read] for read in reads])
        else:
            self.response.payload = ' '.join(self.kvdb.conn.lrange('seen', 0, -1))

class Preflight(Service):
    name = 'p.preflight'
    def handle_POST(self):
        pass
    def handle_OPTIONS(self):
        self.response.payload = 'from the service'
`

const pubsubEnmasse = `security:
  - {name: shop, type: basic_auth, username: shop, password: shop-password}
  - {name: erp, type: basic_auth, username: erp, password: erp-password}
outgoing_rest:
  - {name: hook, host: Zato_Enmasse_Env.HOOK, url_path: /hook}
channel_rest:
  - {name: run, service: p.run, url_path: /run}
  - {name: any, service: p.preflight, url_path: /any}
  - {name: post, service: p.preflight, url_path: /post, method: POST}
  - {name: only, service: p.run, url_path: /only, method: OPTIONS}
  - {name: locked, service: p.preflight, url_path: /locked, security: shop}
  - {name: pubsub.rest.publish, service: pubsub.rest.publish, url_path: "/pubsub/topic/{topic_name}"}
pubsub_topic:
  - {name: orders.new}
  - {name: orders.old, is_active: false}
pubsub_permission:
  - {security: shop, pub: [orders.*]}
  - {security: erp, sub: [orders.*]}
pubsub_subscription:
  - {security: erp, delivery_type: pull, topic_list: [orders.new]}
  - {security: shop, delivery_type: push, push_service: p.record, topic_list: [orders.new]}
  - {security: shop, delivery_type: push, push_service: p.show, topic_list: [orders.shown]}
  - {security: shop, delivery_type: push, push_rest_endpoint: hook, topic_list: [orders.new]}
`

func TestPublishSubscribeAfterOneImport(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	pushed := make(chan struct{}, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			pushed <- struct{}{}
		}
	}))
	defer hook.Close()
	python := testkit.Python(t)
	s := start(t, python)
	s.env["HOOK"] = hook.URL
	command := "import zato --allow 127.0.0.0/8 " + folder(t, "services.py", pubsubServices, "enmasse.yaml", pubsubEnmasse)
	s.want("GET", "/zato/ping", "", 404, "")
	s.run(command+" --dry-run", 0, "pubsub/erp")
	s.run(command, 0, "the most specific path matches")
	s.want("GET", "/zato/ping", "", 200, `"is_ok":true`)

	preflight := []string{"Origin", "https://shop.example", "Access-Control-Request-Method", "POST"}
	s.want("OPTIONS", "/any", "", 200, "from the service")
	s.want("OPTIONS", "/post", "", 200, "from the service", preflight...)
	s.want("OPTIONS", "/only?step=seen", "", 200, "")
	s.want("OPTIONS", "/locked", "", 401, "")
	s.want("OPTIONS", "/run", "", 204, "")

	login := func(user string) []string {
		return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+user+"-password"))}
	}
	s.want("POST", "/pubsub/subscribe/topic/orders.paid", "", 200, "sub_key", login("erp")...)
	s.run(command, 0, "nothing to change")
	s.want("POST", "/pubsub/topic/orders.old", `{"data":1}`, 403, "inactive", login("shop")...)
	s.want("POST", "/pubsub/topic/orders.new", `{"data":{"id":"pushed"}}`, 200, "msg_id", login("shop")...)
	s.want("POST", "/pubsub/topic/orders.paid", `{"data":2}`, 200, "msg_id", login("shop")...)
	s.await("/run?step=seen", "pushed")
	testkit.Eventually(t, "the message is pushed", func() bool { return len(pushed) > 0 })

	for range 2 {
		s.want("GET", "/run?step=later", "", 200, "")
	}
	s.await("/run?step=seen", "later later")
	s.want("GET", "/run?step=forms", "", 200, "")
	s.want("POST", "/pubsub/topic/orders.shown", `{"data":"123"}`, 200, "msg_id", login("shop")...)
	for _, form := range []string{"Event:model", "declared:x", "shown:'123'"} {
		s.await("/run?step=seen", form)
	}
	// The first importer did not select a form, and importing again does not add one.
	s.Apply("{kind: channel, name: orders.shown.p.show, spec: {transport: topic, topic: {name: orders.shown}, service: p.show}}")
	s.run(command, 0, "nothing to change")
	s.want("POST", "/pubsub/topic/orders.shown", `{"data":{"a":1}}`, 200, "msg_id", login("shop")...)
	s.await("/run?step=seen", "shown:{'a': 1}")
	// A later one used a variable, which importing again moves to the channel.
	s.Apply("{kind: variable, name: zato.channel.orders.shown.p.show, spec: {value: [input=text]}}")
	s.want("POST", "/pubsub/topic/orders.shown", `{"data":"456"}`, 200, "msg_id", login("shop")...)
	s.await("/run?step=seen", "shown:'456'")
	lacks(t, s.run(command, 0, "update channel/orders.shown.p.show"), "the most specific path matches")
	s.want("GET", "/run?step=typo", "", 503, "topic.no_subscription")
	s.want("GET", "/run?step=own", "", 200, "[['high'], ['low', 'high'], []]")

	s.run("set channel post cors.origins=https://shop.example", 0)
	s.want("OPTIONS", "/post", "", 204, "", preflight...)
	s.want("OPTIONS", "/post", "", 204, "")

	if err := s.Stop(); err != nil {
		t.Fatal(err)
	}
	s.Node = nodetest.Start(t, nodetest.Options{Dir: s.Dir, Log: s.log})
	s.want("POST", "/pubsub/messages/get", "", 200, `"message_count":2`, login("erp")...)
}
