package components_test

import (
	"fmt"
	"maps"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
)

func TestPermissionsApplyToTheReceivingTopic(t *testing.T) {
	t.Parallel()
	const v3, v4 = "/zato/pubsub/topic/", "/pubsub/topic/"
	s := start(t, nodetest.Options{})
	s.Apply(pubsub("ann", `publish: ["orders.**", "/stock/*", /stock/re-count, "/my-app/*", "/all/**", "all-*"], deny_publish: [orders.refund, orders.ä, "/all/secret/**"]`))
	s.Apply(pubsub("bob", `subscribe: ["/stock/*", "orders.new!"], topics: [/stock/pull-only]`))
	want := map[string]int64{
		"orders.refund": 0, "orders.ä": 0, "stock-internal-reset": 0, "stock": 0, "all-secret-a": 0,
		"orders.new": 1, "stock-new": 1, "stock-re-count": 1, "my-app-new": 1, "all-a-b": 1,
	}
	for topic := range want {
		s.Apply(fmt.Sprintf("{kind: channel, name: %s, spec: {enabled: false, transport: topic, topic: {name: %[1]s}, service: signalbox.echo}}", topic))
	}
	// Other spellings are other topics for subscribers.
	for _, topic := range []string{"/stock/new-", "orders.new!"} {
		s.want("bob", "/zato/pubsub/subscribe/topic/"+topic, "", 200, "sub_key")
		want[topic] = 0
	}
	s.want("bob", "/zato/pubsub/subscribe/topic/stock-new", "", 403, "")
	s.want("bob", "PATCH "+v3+"/stock/pull/only", "", 400, "not subscribed")

	for _, path := range []string{
		v4 + "orders.refund", v4 + "orders.REFUND", v4 + "orders.refund-", v4 + "orders.refund!", v3 + "orders.Refund/", v3 + "orders.a%CC%88",
		v3 + "/stock/internal/reset", v3 + "/stock/internal-reset", v3 + "/stock/internal!reset", v3 + "/stock/!", v3 + "/all/secret-a", v4 + "all-secret-a",
	} {
		s.want("ann", path, `{"data":"denied"}`, 403, "")
	}
	for _, topic := range []string{"orders.NEW", "/stock/new", "/stock/re-count", "/my-app/new", "/all/a-b", "/stock/pull-only"} {
		s.want("ann", v3+topic, `{"data":"allowed"}`, 200, "msg_id")
	}
	want["/stock/pull-only"] = 1
	subscriptions, err := s.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
	got := map[string]int64{}
	for _, subscription := range subscriptions {
		got[subscription.Topic] = subscription.Depth
	}
	if !maps.Equal(got, want) {
		t.Errorf("the backlogs are %v, %v; want %v", got, err, want)
	}
}
