package protocols_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
)

func TestRPCEncoded(t *testing.T) {
	needPHP(t)
	n := startSOAPNode(t)
	wsdl, address := kittest.Read(t, "testdata/soap/encoded.wsdl"), testkit.Address(t)
	runServer(t, address, command(t, "php", "-S", address, "testdata/soap/encoded.php"))
	for _, version := range []string{"1.1", "1.2"} {
		outgoing(n, "php", "http://"+address, object{"wsdl": wsdl, "version": version})
		contains(t, call(t, n, "php", `{"operation":"Repeat","body":{"lines":[{"sizes":[7],"sku":"A"},{"sku":null,"sizes":[]}],"extra":[1,"2",[true]]}}`),
			`"body":{"lines":[{"sku":"A","sizes":[7]},{"sku":null,"sizes":[]},{"sku":"A","sizes":[7]}],"extra":[1,"2",[true]]}`)
	}
	contains(t, call(t, n, "php", `{"operation":"Repeat","body":{"lines":{},"extra":1}}`), "body.lines: expected an array")

	n.Apply(document(t, "channel", "encoded", object{"method": "POST", "path": "/encoded", "body": "soap", "service": "orders.echo", "soap": object{"wsdl": wsdl}}))
	out, err := command(t, "php", "testdata/soap/encoded.php", n.Traffic+"/encoded").CombinedOutput()
	if want := `{"lines":[{"sku":"A","sizes":[1]},{"sku":"A","sizes":[1]}],"extra":[1.5,"x",true]}`; err != nil || string(out) != want {
		t.Errorf("PHP received %s, %v; want %s", out, err, want)
	}
}
