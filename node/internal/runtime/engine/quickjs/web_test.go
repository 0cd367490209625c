package quickjs_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

func TestWebAPIs(t *testing.T) {
	testkit.Sequential(t)
	n := newNode(t, quickjs.Config{}, nil)
	src := folder(t, "web")
	report, err := n.engine.Test(t.Context(), src, quickjs.TestOptions{Timeout: testkit.Patience})
	if err != nil || report.Passed == 0 {
		t.Errorf("%d tests passed, error: %v", report.Passed, err)
	}
	for _, r := range report.Tests {
		if !r.OK {
			t.Errorf("%s: %+v", r.Name, r.Error)
		}
	}
	n.deploy(src)
	const exact = `{"price":0.1234567890123456789012,"id":12345678901234567890}`
	n.want("clone", exact, exact)
}

func TestGlobalsOfPackages(t *testing.T) {
	testkit.Sequential(t)
	for name, c := range map[string]struct{ top, result, want string }{
		"unused web APIs are not loaded": {"", `typeof g["U" + "rl".toUpperCase()]`, `"undefined"`},
		"object set at the top level":    {"g.config = {};", "g.config.n = 1", "1"},
		"object set inside a call":       {"", "(g.cache ??= new Map()).set(1, 2).size", "1"},
		"assigned polyfill":              {`g.btoa = () => "mine";`, `btoa("a")`, `"mine"`},
		"defined polyfill":               {`Object.defineProperty(g, "URL", { get: () => String });`, `g.URL("mine")`, `"mine"`},
		"conditional polyfill":           {`g.atob ??= () => "mine";`, `atob("YQ")`, `"a"`},
		"patched prototype":              {`(URL.prototype as any).mine = 1;`, `(new URL("http://a") as any).mine`, "1"},
		"variable of the same name":      {`const URL = "mine";`, "URL", `"mine"`},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, quickjs.Config{}, nil)
			n.deploy(source(`import { service } from "@signalbox/sdk"; const g: any = globalThis;` + c.top +
				`export const s = service({ name: "s", handle: () => ` + c.result + ` });`))
			n.want("s", "null", c.want)
		})
	}
}
