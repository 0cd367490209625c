package operations_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/serviceapi"
)

const typescriptSecretTest = `import { hmac } from "@signalbox/sdk";
import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { run } from "./a";
test("secrets", () => {
  const ctx = fakeCtx({ secrets: { k: "Jefe" }, conn: { http: { partner: (r) => ({ status: r.params?.p === "Jefe" ? 201 : 401 }) } } });
  expect([{}, { sign: "` + signedText + `" }, { send: true }].map((input) => call(run, input, ctx))).toEqual(["Jefe", "` + signature + `", 201]);
  expect(hmac.verify("sha256", ctx.secretRef("k"), "other", "` + signature + `")).toEqual(false);
  expect(() => ctx.secret("missing")).toThrow("not found");
});`

const pythonSecretUser = `from signalbox import Context, service
from signalbox.library import hmac

@service(name="py.run")
def run(ctx: Context, input: dict) -> str:
    key, text = ctx.secret_ref("k"), "` + signedText + `"
    assert ctx.conn.http("partner").post("/py", secrets={"/form/t": key}).ok
    assert hmac.verify("sha256", key, text, "` + signature + `")
    return ctx.secret("k") + hmac.sign("sha256", key, text)
`

const pythonSecretTest = `from signalbox.testing import FakeContext, call
from a import run

def test_secrets() -> None:
    ctx = FakeContext(secrets={"k": "Jefe"}, conn={"http": {"partner": lambda r: {"status": 200 if r["text"] == "t=Jefe" else 401}}})
    assert call(run, {}, ctx) == "Jefe` + signature + `"
`

func goSecretUser(c *sdk.Ctx, _ *struct{}) (*string, error) {
	value, readErr := c.Secret("k")
	sum, signErr := c.HMAC("sha256", "k", []byte(signedText))
	_, sendErr := c.HTTPDo("partner", sdk.HTTPRequest{Path: "/go", Secrets: map[string]sdk.SecretRef{"/json/t": {Name: "k"}}})
	result := fmt.Sprintf("%s%x", value, sum)
	return &result, errors.Join(readErr, signErr, sendErr)
}

func TestSecretInEverySDK(t *testing.T) {
	t.Parallel()
	compiled := kittest.Must(sdk.Func("go.run", goSecretUser))(t)
	n := nodetest.Start(t, nodetest.Options{Compiled: []service.Module{service.Compiled("linked", compiled)}, Settings: map[string]string{"python": testkit.Python(t)}})
	partner := addPartner(t, n)
	python := api.NewPackage("py", map[string][]byte{"a.py": []byte(pythonSecretUser), "test_a.py": []byte(pythonSecretTest)})
	typescript := api.NewPackage("ts", map[string][]byte{"a.ts": []byte(secretUser("ts.run")), "a.test.ts": []byte(typescriptSecretTest)})
	for _, p := range []api.Package{python, typescript} {
		if report := kittest.Must(n.API.Call(t.Context(), serviceapi.TestPackage, wire.WithBody(serviceapi.TestRequest{Package: p})))(t); !report.OK || report.Passed != 1 {
			t.Errorf("%s", kittest.Must(json.Marshal(report))(t))
		}
	}
	kittest.Must(n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{python}})))(t)
	n.Apply(secretYAML("value: Jefe, packages: [py, linked], readable: true"))
	kittest.WantInvoke(t, n.API, "py.run", `{}`, "Jefe"+signature)
	kittest.WantInvoke(t, n.API, "go.run", `{}`, "Jefe"+signature)
	wantWarning(t, []string{partner.String()}, "/py t=Jefe\n/go {\"t\":\"Jefe\"}")
	if refs := kittest.Must(n.API.List(t.Context(), definitionapi.ListReferences, definitionapi.Key{Kind: "secret", Name: "k"}))(t); len(refs) != 2 {
		t.Errorf("references: %+v, want two", refs)
	}

	var sent, got string
	fakes := sdktest.Fakes{"http.request": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
		sent = string(args)
		return sdk.HTTPAnswer{}, nil
	}}
	if err := sdktest.New(t, sdktest.WithSecrets(fakes, map[string]string{"k": "Jefe"}), compiled).Invoke("go.run", struct{}{}, &got); err != nil || got != "Jefe"+signature {
		t.Errorf("the Go kit returned %q, %v", got, err)
	}
	wantWarning(t, []string{sent}, `"json":{"t":"Jefe"}`)
}
