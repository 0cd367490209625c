package protocols_test

import (
	"fmt"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/node/wire/trialapi"
)

func TestGeneratedClient(t *testing.T) {
	n := startSOAPNode(t)
	n.Apply(document(t, "channel", "orders", channel("orders", withWSDL(t, object{"operations": []object{{"name": "Add", "service": "orders.add"}}}))))
	outgoing(n, "erp", n.Traffic+"/orders", withWSDL(t, object{}))
	outgoing(n, "plain", n.Traffic+"/orders", object{})
	generated := kittest.Must(n.API.Call(t.Context(), generatorapi.GenerateClient, wire.WithBody(generatorapi.GenerateClientRequest{Name: "erp", WSDL: true})))(t)
	for code, want := range map[string]string{
		`return api.add(ctx, { a: 1, b: 2 }).body`: `{"sum":3}`,
		`return api.notify(ctx, "hello").status`:   `202`,
		`return api.echo(ctx, { id: "9007199254740993", customer: { "@xsi:type": "Company", name: "A", vat: "1" } }).body`: `{"id":"9007199254740993","customer":{"@xsi:type":"Company","name":"A","vat":"1"},"line":[]}`,
		`return api.echo(ctx, { id: 1 }, { headers: { Session: { number: 7 } } }).headers.Session`:                         `{"number":7}`,
		`try { api.echo(ctx, { id: 1, note: "stock" }) } catch (e) { return api.faultOf(e)?.detail?.OutOfStock }`:          `{"sku":"A","left":2}`,
		`try { api.add(ctx, { a: 1, b: 2 }, { connection: "none" }) } catch (e) { return [api.faultOf(e) ?? "no fault"] }`: `["no fault"]`,
	} {
		main := `import { service } from "@signalbox/sdk"; import * as api from "./erp-client";
export const s = service({ name: "s", handle(ctx) { ` + code + ` } });`
		draft := api.NewPackage("p", map[string][]byte{generated.Path: []byte(generated.Source), "src/main.ts": []byte(main)})
		trial := kittest.Must(n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: draft, Service: "s", Live: true})))(t)
		if trial.Output == nil || trial.Output.Text != want {
			t.Errorf("%s\ngot  %+v %s\nwant %s", code, trial.Output, trial.Error, want)
		}
	}
	for name, want := range map[string]string{"plain": "the connection has no WSDL", "none": "no such connection"} {
		_, err := n.API.Call(t.Context(), generatorapi.GenerateClient, wire.WithBody(generatorapi.GenerateClientRequest{Name: name, WSDL: true}))
		contains(t, fmt.Sprint(err), want)
	}
}
