package cli_test

import (
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
)

func TestAMQPGuide(t *testing.T) {
	testkit.Needs(t, testkit.Chaos) // RabbitMQ is slow to start, and package amqp tests the same operations
	t.Parallel()
	r := testservers.RabbitMQ(t)
	followConnectionGuide(t, "../reference/connections/amqp.md", "5672", strconv.Itoa(r.Port), "username=guest", "username="+r.User, "password=guest", "password="+r.Password)
}

func TestKafkaGuide(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.SeedTopics(3, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	followConnectionGuide(t, "../reference/connections/kafka.md", "127.0.0.1:9092", cluster.ListenAddrs()[0])
}
