package zato_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/importer/zato"
)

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
		`taken pubsub_endpoint "one"`, `left pubsub_endpoint "client"`, "its endpoint absent is not in the files", "it delivers to a REST connection",
	} {
		if !strings.Contains(got, part) {
			t.Errorf("there is no %q in\n%s", part, got)
		}
	}
}
