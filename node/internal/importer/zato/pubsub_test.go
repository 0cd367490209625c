package zato_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/zato"
)

func TestPushToAURLOf3x(t *testing.T) {
	t.Parallel()
	const file = `
outconn_plain_http: [{name: crm, host: "https://crm.example"}]
pubsub_subscription:
  - {endpoint_type: rest, delivery_method: notify, rest_connection: crm, rest_method: PUT, topic_list_json: [/a]}
  - {endpoint_type: rest, rest_connection: crm, delivery_batch_size: 1, wrap_one_msg_in_list: false, topic_list_json: [/b]}
`
	in := &zato.Input{}
	if err := in.Read("e.yaml", []byte(file), open); err != nil {
		t.Fatal(err)
	}
	result, err := zato.Convert(in, zato.Config{})
	if err != nil {
		t.Fatal(err)
	}
	got := golden(t, result)
	for _, part := range []string{"is channel/a.crm", "push_to: crm", "method: PUT\n    push: v3-list\n", "push: v3\n"} {
		if !strings.Contains(got, part) {
			t.Errorf("there is no %q in\n%s", part, got)
		}
	}
}

func TestSubscriptionsOf3x(t *testing.T) {
	t.Parallel()
	const file = `
pubsub_subscription:
  - {name: s1, endpoint_name: one, endpoint_type: service, delivery_method: notify, topic_list: [/a, /b], topic_list_json: [/a]}
  - {name: s2, endpoint_name: two, endpoint_type: srv, topic_list_json: [/c]}
  - {name: s3, endpoint_type: srv, service_name: s, topic_list_json: '["/d"]'}
  - {name: s4, endpoint_name: absent, endpoint_type: service, topic_list: [/e]}
  - {name: s5, endpoint_name: client, endpoint_type: rest, rest_connection: crm, topic_list: [/f]}
pubsub_endpoint:
  - {name: one, endpoint_type: service, service_name: s, topic_patterns: "sub=/*"}
  - {name: two, endpoint_type: srv, service_name: s, is_active: false}
  - {name: client, endpoint_type: rest}
pubsub_topic:
  - {name: /a}
`
	in := &zato.Input{}
	if err := in.Read("e.yaml", []byte(file), open); err != nil {
		t.Fatal(err)
	}
	result, err := zato.Convert(in, zato.Config{Current: services("s")})
	if err != nil {
		t.Fatal(err)
	}
	got := golden(t, result)
	if len(result.Documents) != 4 || result.Report.Counts.Left != 3 {
		t.Errorf("want 4 channels and 3 skipped objects:\n%s", got)
	}
	for _, part := range []string{
		"is channel/a.s", "is channel/b.s", "is channel/d.s", "enabled: false\n  topic:\n    name: c\n", `taken pubsub_topic "/a"`,
		`taken pubsub_endpoint "one"`, `left pubsub_endpoint "client"`, "its endpoint absent is not in the files", "its connection crm is not in the files",
	} {
		if !strings.Contains(got, part) {
			t.Errorf("there is no %q in\n%s", part, got)
		}
	}
}

func TestClients(t *testing.T) {
	t.Parallel()
	const file = `
security:
  - {name: a, type: basic_auth, username: a, password: password-a}
  - {name: b, type: basic_auth, username: b, password: password-b}
  - {name: key, type: apikey, username: X-Key, password: password-key}
channel_rest:
  - {name: own, service: pubsub.rest.get-messages, url_path: /pubsub/messages/get, is_active: false}
pubsub_topic:
  - {name: t.lost}
  - {name: /s/new-order}
  - {name: /s/a-b}
  - {name: /s/a/b}
  - {name: t.broker, backend_type: amqp}
pubsub_permission:
  - {security: a, pub: [t.*, /s/*]}
  - {security: a, sub: [u.*]}
  - {security: a, pub: ["**"], is_active: false}
  - {security: key, pub: ["**"]}
  - {security: absent, pub: ["**"]}
pubsub_endpoint:
  - {name: old, endpoint_type: rest, security_name: b, role: sub-only, topic_patterns: "pub=/x/*\nsub=/y/*"}
pubsub_subscription:
  - {security: a, delivery_type: pull, topic_list: [v]}
  - {security: a, delivery_type: push, push_rest_endpoint: absent, topic_list: [t.lost]}
  - {endpoint_name: old, endpoint_type: rest, delivery_method: pull, topic_list_json: [/y/1]}
`
	in := &zato.Input{}
	if err := in.Read("e.yaml", []byte(file), open); err != nil {
		t.Fatal(err)
	}
	result, err := zato.Convert(in, zato.Config{Current: services("s"), References: true})
	if err != nil {
		t.Fatal(err)
	}
	specs := map[string]string{}
	for _, d := range result.Documents {
		specs[d.Kind+"/"+d.Name] = string(d.Spec)
	}
	for key, want := range map[string]string{
		"pubsub/a":   `{"deny_publish":["t.broker","t.lost"],"publish":["t.*","/s/*","/s/new-order"],"security":"a","subscribe":["u.*"],"topics":["v"]}`,
		"pubsub/old": `{"security":"b","subscribe":["/y/*"],"topics":["/y/1"]}`,
		"pubsub/key": "", "channel/pubsub.rest.get-messages": "", "channel/zato.ping": "",
		"service/zato.pubsub.get-messages": `{"engine":"go"}`, "service/zato.pubsub.v3.topic": `{"engine":"go"}`, "service/zato.pubsub.push": "",
	} {
		if specs[key] != want {
			t.Errorf("%s is %s, want %s", key, specs[key], want)
		}
	}
	got := golden(t, result)
	if strings.Contains(got, "unrecognized format") {
		t.Errorf("a valid attribute is reported as invalid:\n%s", got)
	}
	if result.Report.Counts.Left != 5 || !strings.Contains(got, "it receives v although no permission matches") {
		t.Errorf("want 5 skipped objects and a note about v:\n%s", got)
	}
}
