package bench

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

const mappingServices = `import { service } from "@signalbox/sdk";
export const json = service({ name: "map.json", handle(_ctx, o: any) {
  const lines = o.lines.map((l: any) => ({ article: l.sku, text: l.description, quantity: l.qty, amount: Math.round(l.qty * l.price * 100) / 100 }));
  return { number: o.id, buyer: o.customer.name.toUpperCase(), city: o.customer.city, lines, total: lines.reduce((s: number, l: any) => s + l.amount, 0) };
} });
export const xml = service({ name: "map.xml", handle(_ctx, { Order: o }: any) {
  return { id: o["b:ID"], lines: o["a:Line"].map((l: any) =>
    ({ sku: l["a:Item"]["a:Seller"]["b:ID"], name: l["a:Item"]["b:Name"], qty: Number(l["b:Quantity"]["#text"]) })) };
} });
`

const mappingChannels = `- {kind: channel, name: json, spec: {method: POST, path: /json, service: map.json}}
- {kind: channel, name: xml, spec: {method: POST, path: /xml, service: map.xml}}
`

const gunicornMapping = `import json
from lxml import etree

def app(environ, start_response):
    body, out = environ["wsgi.input"].read(), None
    if environ["PATH_INFO"] == "/xml":
        o = etree.fromstring(body)
        out = {"id": o.findtext("{urn:b}ID"), "lines": [
            {"sku": l.findtext("{urn:a}Item/{urn:a}Seller/{urn:b}ID"), "name": l.findtext("{urn:a}Item/{urn:b}Name"), "qty": int(l.findtext("{urn:b}Quantity"))}
            for l in o.iterfind("{urn:a}Line")]}
    elif environ["PATH_INFO"] == "/json":
        o = json.loads(body)
        lines = [{"article": l["sku"], "text": l["description"], "quantity": l["qty"], "amount": round(l["qty"] * l["price"], 2)} for l in o["lines"]]
        out = {"number": o["id"], "buyer": o["customer"]["name"].upper(), "city": o["customer"]["city"], "lines": lines, "total": sum(l["amount"] for l in lines)}
    text = json.dumps(out).encode()
    start_response("200 OK", [("Content-Type", "application/json"), ("Content-Length", str(len(text)))])
    return [text]
`

// ordersOf20Lines returns an order in each format.
func ordersOf20Lines() (asJSON, asXML string) {
	var jsonLines, xmlLines []string
	for i := range 20 {
		jsonLines = append(jsonLines, fmt.Sprintf(`{"sku": "SKU-%04d", "description": "Product number %[1]d, boxed", "qty": %d, "price": %d.25}`, i, i%5+1, 10+i))
		xmlLines = append(xmlLines, fmt.Sprintf(`<a:Line><b:ID>%d</b:ID><b:Quantity unitCode="C62">%d</b:Quantity><a:Price><b:Amount currencyID="USD">12.25</b:Amount></a:Price>`+
			`<a:Item><b:Name>LED lamp %[1]d W</b:Name><a:Seller><b:ID>LAMP-%[1]d</b:ID></a:Seller></a:Item></a:Line>`, i, i+1))
	}
	return `{"id": "ORD-17", "customer": {"name": "Nordlicht", "city": "Kiel"}, "lines": [` + strings.Join(jsonLines, ", ") + "]}",
		`<Order xmlns="urn:o" xmlns:a="urn:a" xmlns:b="urn:b"><b:ID>PO-1</b:ID>` + strings.Join(xmlLines, "") + "</Order>"
}

// mapping compares TypeScript services that map an order of 20 lines with gunicorn, gevent and lxml.
func (b *bench) mapping(ctx context.Context) error {
	node, ready, err := startNode(ctx, b.binary, "up", "--dir", filepath.Join(b.dir, "mapping"), "--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "-o", "json")
	if err != nil {
		return err
	}
	defer node.stop()
	admin, err := apiOf(ready.Control, ready.CA, ready.Token)
	if err != nil {
		return err
	}
	pkg := api.NewPackage("bench-mapping", map[string][]byte{"mapping.ts": []byte(mappingServices)})
	if _, err := admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		return err
	}
	if _, err := admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "mapping.yaml", Text: mappingChannels}}})); err != nil {
		return err
	}
	return b.compareMappings(ctx, ready.Traffic)
}

func (b *bench) compareMappings(ctx context.Context, ours string) error {
	port, err := b.reservePort(ctx)
	if err != nil {
		return err
	}
	if _, err := b.script("mapping.py", gunicornMapping); err != nil {
		return err
	}
	theirs := "http://127.0.0.1:" + port
	gunicorn, err := startPeer(ctx, theirs, "gunicorn", "-k", "gevent", "-w", "2", "--log-level", "error", "--chdir", b.dir, "-b", "127.0.0.1:"+port, "mapping:app")
	if err != nil {
		return err
	}
	defer gunicorn.stop()
	asJSON, asXML := ordersOf20Lines()
	for _, one := range []struct {
		format, order string
		least         float64
	}{{"json", asJSON, 1.3}, {"xml", asXML, 1.3}} { // these bounds detect regressions
		path, mediaType := "/"+one.format, "application/"+one.format
		if err := sameResponses(ctx, http.MethodPost, mediaType, one.order, [2]string{ours + path, theirs + path}); err != nil {
			return err
		}
		script, err := b.script("mapping.lua", fmt.Sprintf(
			`wrk.method = "POST" wrk.headers["Content-Type"] = %q wrk.headers["Accept"] = "application/json" wrk.body = %q`, mediaType, one.order))
		if err != nil {
			return err
		}
		ratio, we, they, err := b.compare(ctx, ours+path, theirs+path, script)
		if err != nil {
			return err
		}
		m := testkit.Measured(strings.ToUpper(one.format)+" order with 20 lines", we, "/s")
		b.report(m.Against("gunicorn", they).Ratio(ratio).AtLeast(one.least).Target(2))
	}
	return nil
}
