package services_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/messageapi"
)

// An order passes through a topic, RabbitMQ, a SOAP service and an FTP server, in unchanged Zato
// code with imported configuration.
func TestProtocols(t *testing.T) {
	t.Parallel()
	rabbit, ftp := testservers.RabbitMQ(t), testservers.VSFTPD(t)
	s := start(t, testkit.Python(t))
	code, err := os.ReadFile("testdata/zato/protocols/flow.py")
	if err != nil {
		t.Fatal(err)
	}
	project := folder(t, "flow.py", string(code), "enmasse.yaml", fmt.Sprintf(`
channel_rest: [{name: accept, url_path: /orders, service: flow.accept}]
pubsub_subscription: [{delivery_type: push, push_service: flow.forward, topic_list: [/orders/new]}]
outgoing_amqp: [{name: Broker, address: "amqp://127.0.0.1:%[1]d", username: %[2]s, password: %[3]s}]
channel_amqp: [{name: orders, address: "amqp://127.0.0.1:%[1]d", username: %[2]s, password: %[3]s, queue: orders, service: flow.store, data_format: json}]
channel_soap: [{name: stock, url_path: /stock, service: flow.reserve}]
outgoing_soap: [{name: Stock, host: %[4]q, url_path: /stock}]
ftp: [{name: Archive, host: 127.0.0.1, port: %[5]d, username: anonymous, password: any}]
`, rabbit.Port, rabbit.User, rabbit.Password, s.Traffic, ftp.Port))
	s.run("import zato "+project, 0)
	s.run("set outgoing Stock soap.wsdl=@testdata/zato/stock.wsdl", 0)
	s.run("set channel stock soap.wsdl=@testdata/zato/stock.wsdl", 0)
	s.run("import zato "+project, 0, "nothing to change")
	s.run("set channel orders amqp.declare=true", 0)
	testkit.Eventually(t, "the queue is consumed", func() bool {
		all, err := s.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
		return err == nil && len(all.Channels) == 2 && all.Channels[0].State+all.Channels[1].State == "upup"
	})

	s.want("POST", "/orders", `{"sku":"lamp","quantity":0}`, 200, "")
	s.want("POST", "/orders", `{"sku":"lamp","quantity":2}`, 200, "")
	testkit.Succeeds(t, func() error {
		text, err := os.ReadFile(filepath.Join(ftp.Root, "done", "order.txt"))
		if err == nil && string(text) != "acme 2xlamp" {
			err = fmt.Errorf("the file has %q", text)
		}
		return err
	})
	testkit.Eventually(t, "the rejected order is a dead letter", func() bool {
		list, err := s.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true, Channel: "orders"})
		return err == nil && len(list.Items) == 1 && strings.Contains(list.Items[0].Error, "rejected the message")
	})
}
