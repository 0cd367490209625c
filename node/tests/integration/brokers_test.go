package integration_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	paho "github.com/eclipse/paho.mqtt.golang"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire/integrationapi"
)

func TestWebhookToQueues(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	rabbit := testservers.RabbitMQ(t)
	conn, err := amqp.Dial(fmt.Sprintf("amqp://%s:%s@%s", rabbit.User, rabbit.Password, rabbit.Address()))
	s.must(err)
	defer conn.Close()
	queue, err := conn.Channel()
	s.must(err)
	_, err = queue.QueueDeclare("orders", true, false, false, false, nil)
	s.must(err)
	port := testkit.Port(t)
	s.connect("rabbit", "type: amqp, host: 127.0.0.1, port: %d, username: %s, password: %q, tls: {mode: none}", rabbit.Port, rabbit.User, rabbit.Password)
	s.connect("kafka", "type: kafka, kafka: {brokers: ['127.0.0.1:%d']}, tls: {mode: none}", port)
	s.deploy("subscriber")
	s.deploy("queues")

	s.post(`{"id":"007"}`)
	s.failed("kafka") // it is down, and the two earlier targets are complete
	cluster, err := kfake.NewCluster(kfake.Ports(port), kfake.SeedTopics(1, "orders"))
	s.must(err)
	defer cluster.Close()
	s.await(integrationapi.RunDone)
	s.post(`{"id":8,"note":"new"}`)
	s.done(1, 0, 0)

	consumer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ConsumeTopics("orders"))
	s.must(err)
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s.name = "subscriber"
	for _, id := range []string{"007", "8"} {
		want := fmt.Sprintf(`{"order":%q}`, id)
		delivery, _, err := queue.Get("orders", true)
		s.must(err)
		s.equal("AMQP", string(delivery.Body), want)
		fetched := consumer.PollRecords(ctx, 1)
		s.must(fetched.Err())
		s.equal("Kafka", fmt.Sprintf("%s %s", fetched.Records()[0].Key, fetched.Records()[0].Value), id+" "+want)
		s.done(1, 0, 0)
	}
	s.equal("messages of the topic", fmt.Sprint(len(s.files("orders-007-*")), len(s.files("orders-8-*"))), "1 1")
}

func TestMessagesToTables(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	db := s.useDatabase("sqlite")
	s.sub("hl7", func(s *site) { admitPatients(s, db) })
	s.sub("mqtt", func(s *site) { storeReadings(s, db) })
}

func admitPatients(s *site, db database) {
	send := s.deployMLLP("patients")
	for _, c := range []struct{ kind, segment, code, rows string }{
		{"ADT^A01", "PID|1||0042^^^H||Meier^Ada\rNK1|1\rNK1|2", "AA", "0042,Meier"},
		{"ADT^A01", "PID|1||0042^^^H||Meier^Ada\rNK1|1\rNK1|2", "AA", "0042,Meier"}, // retransmitted
		{"ADT^A08", "PID|1||43||Other", "AA", "0042,Meier"},
		{"ORU^R01", "OBX|1", "AA", "0042,Meier"},
		{"ADT^A01", "PV1|1", "AE", "0042,Meier"},
		{"ADT^A01^ADT_A01", `PID|1||44~45||O'Neil\T\Co`, "AA", "0042,Meier 44,O'Neil&Co"},
	} {
		send(c.kind, c.segment, c.code, "")
		s.hasRows(db, "SELECT * FROM patients ORDER BY 1", c.rows)
	}
}

func storeReadings(s *site, db database) {
	broker := testservers.Mosquitto(s.t, nil)
	device := paho.NewClient(paho.NewClientOptions().AddBroker("tcp://" + broker.Address()))
	wait := func(token paho.Token) {
		token.Wait()
		s.must(token.Error())
	}
	wait(device.Connect())
	defer device.Disconnect(0)
	var alarms testkit.Buffer
	wait(device.Subscribe("alarms/#", 1, func(_ paho.Client, m paho.Message) { fmt.Fprintf(&alarms, "%s %s", m.Topic(), m.Payload()) }))
	s.connect("broker", "type: mqtt, host: 127.0.0.1, port: %d, tls: {mode: none}", broker.Port)
	start := time.Now()
	wait(device.Publish("plant/oven", 1, true, "81.5")) // retained, because the channel subscribes later
	s.deploy("readings")
	s.done(1, 0, 0)
	wait(device.Publish("plant/kiln", 1, false, "900"))
	s.done(1, 0, 0)
	s.hasRows(db, fmt.Sprintf("SELECT device, value FROM readings WHERE unixepoch(received) BETWEEN %d AND unixepoch() + 1 ORDER BY 1", start.Unix()), "kiln,900", "oven,81.5")
	testkit.Eventually(s.t, "the alarm arrives", func() bool { return alarms.String() != "" })
	s.equal("alarms", alarms.String(), `alarms/kiln {"value":900}`)
}
