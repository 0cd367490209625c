package tests_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/node/wire/trialapi"
)

// shopAPI echoes each request, except for the orders that name a misbehavior.
func shopAPI(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/v1/orders/missing":
		http.Error(w, "private detail", http.StatusNotFound)
	case "/v1/orders/truncated":
		fmt.Fprint(w, `{"id":`)
	case "/v1/orders/long":
		fmt.Fprint(w, `{"id":9007199254740993}`)
	case "/v1/orders/gone":
		w.WriteHeader(http.StatusNoContent)
	case "/v1/files":
		_, _ = w.Write(body)
	default:
		fmt.Fprintf(w, "%q", strings.Join(strings.Fields(fmt.Sprintln(r.Method, r.RequestURI, r.Header.Get("X-Tenant"), r.Header.Get("Content-Type"), string(body))), " "))
	}
}

func TestGeneratedClientCallsItsAPI(t *testing.T) {
	t.Parallel()
	shop := httptest.NewServer(http.HandlerFunc(shopAPI))
	defer shop.Close()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply("kind: outgoing\nname: shop\nspec: {url: " + shop.URL + "/v1, allow: [127.0.0.1]}")
	document, err := os.ReadFile("../internal/importer/openapi/testdata/shop.yaml")
	if err != nil {
		t.Fatal(err)
	}
	generated, err := n.API.Call(t.Context(), generatorapi.GenerateClient, wire.WithBody(generatorapi.GenerateClientRequest{Name: "shop", Document: string(document)}))
	if err != nil || len(generated.Warnings) > 0 || generated.URL != "http://127.0.0.1:1/v1" || len(generated.Operations) != 6 {
		t.Fatalf("got %+v, %q, %s, %v; want 6 operations", generated.Operations, generated.Warnings, generated.URL, err)
	}
	order := func(id string) string { return `api.getOrdersByOrderId(ctx, { path: { "order-id": "` + id + `" } })` }
	for code, want := range map[string]string{
		`api.listOrders(ctx, { query: { tag: ["a", "b"], ids: ["1", "2"], filter: { a: { b: 1 } }, near: { x: 1 }, 'a"; throw 1; //': undefined }, headers: { "X-Tenant": "t" } }).body`: `"GET /v1/orders?filter%5Ba%5D%5Bb%5D=1&ids=1%2C2&near=%7B%22x%22%3A1%7D&tag=a&tag=b t"`,

		`api.createOrder(ctx, { body: { buyer: { name: "Ada" } } }).body`:                           `POST /v1/orders application/json {\"buyer\":{\"name\":\"Ada\"}}`,
		`api.login(ctx, { body: { user: "a&b", scope: ["x", "y"] } }).body`:                         `application/x-www-form-urlencoded user=a%26b&scope=x&scope=y`,
		`blobs.text(api.upload(ctx, { body: { file: blobs.from("bytes"), meta: { a: 1 } } }).body)`: `\r\n\r\nbytes\r\n`,
		`api.delete_2(ctx, { path: { "order-id": "gone" } }).status`:                                `204`,
		order("a/b?c") + ".body":   `"GET /v1/orders/a%2Fb%3Fc"`,
		order("long") + ".body.id": `9007199254740993`,
		order("truncated"):         `shop.api_failed 502 GET /orders/{order-id} returned 200, but no valid JSON`,
		order("missing"):           `shop.api_failed 502 GET /orders/{order-id} returned 404`,
		`{ try { ` + order("missing") + ` } catch (e) { return e instanceof api.ApiError && e.response.text } }`: `private detail`,
	} {
		main := `import { blobs, service } from "@signalbox/sdk"; import * as api from "./shop-client";
export const s = service({ name: "s", handle: (ctx) => ` + code + ` });`
		draft := api.NewPackage("p", map[string][]byte{generated.Path: []byte(generated.Source), "src/main.ts": []byte(main)})
		trial, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: draft, Service: "s", Live: true}))
		got := fmt.Sprintln(trial.Code, trial.Status, trial.Error, trial.Messages)
		if trial.Output != nil {
			got = trial.Output.Text
		}
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("%s\ngot  %s, %v\nwant %s", code, got, err, want)
		}
	}
}
