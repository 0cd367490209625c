package services_test

import (
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// paysWithSockets fails in ctx.once in several ways, and returns the errors of three attempts.
const paysWithSockets = `import importlib.machinery, importlib.util, json, socket, sys, urllib.request
from signalbox import ServiceError, service

@service("PACKAGE.post")
def post(ctx, path: str) -> str:
    with urllib.request.urlopen(%q + "/" + path, b"{}") as response:
        return response.read().decode()

def connect(how):
    if how == "unnamed":
        socket.getaddrinfo("no address", 80, flags=socket.AI_NUMERICHOST)
    with socket.socket() as server, socket.socket() as queued:
        server.bind(("127.0.0.1", 0))
        host, port = server.getsockname()
        if how == "silent":  # its backlog is full
            server.listen(0)
            queued.connect_ex((host, port))
        urllib.request.urlopen(f"http://{host}:{port}", b"{}", timeout=0.2 if how == "silent" else 30)

@service("PACKAGE.pay")
def pay(ctx, how: str) -> str:
    def work():
        if how == "native":
            spec = importlib.machinery.ModuleSpec("driver", importlib.machinery.ExtensionFileLoader("driver", "driver.so"))
            sys.modules["driver"] = type(sys)("driver")
            sys.modules["driver"].__spec__ = spec
        if how == "paid-then-refused":
            post(ctx, how)
        if how in ("refused", "paid-then-refused", "unnamed", "silent"):
            connect(how)
        if how in ("unsent", "native"):
            raise KeyError(how)
        response = ctx.invoke("other.post", how) if how == "invoked" else post(ctx, how)
        if how in ("raised", "denied"):
            raise ServiceError("declined", "no", 422, {"sent": False} if how == "denied" else None)
        return json.loads(response)

    errors = []
    for _ in range(3):
        try:
            ctx.once(how, work)
        except Exception as error:
            errors.append(getattr(error, "code", type(error).__name__))
    return " ".join(errors)
`

func TestPythonOnceObservesSockets(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}})
	var mu sync.Mutex
	payments := map[string]int{}
	partner := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		payments[r.URL.Path[1:]]++
		fmt.Fprint(w, "<paid/>")
	}))
	for _, name := range []string{"shop", "other"} {
		code := strings.ReplaceAll(fmt.Sprintf(paysWithSockets, partner), "PACKAGE", name)
		kittest.Must(n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage(name, map[string][]byte{"pay.py": []byte(code)})}})))(t)
	}
	for _, c := range []struct {
		how, want string
		payments  int
	}{
		{"refused", "URLError URLError URLError", 0},
		{"unnamed", "gaierror gaierror gaierror", 0},
		{"silent", "URLError URLError URLError", 0},
		{"paid-then-refused", "URLError once.lost once.lost", 1},
		{"unsent", "KeyError KeyError KeyError", 0},
		{"unparsed", "JSONDecodeError once.lost once.lost", 1},
		{"raised", "declined once.lost once.lost", 1},
		{"denied", "declined declined declined", 3},
		{"invoked", "JSONDecodeError once.lost once.lost", 1},
		{"native", "KeyError once.lost once.lost", 0}, // last, because the module stays loaded
	} {
		if c.how == "silent" && runtime.GOOS != "linux" { // others have a longer backlog
			continue
		}
		kittest.WantInvoke(t, n.API, "shop.pay", `"`+c.how+`"`, `"`+c.want+`"`)
		mu.Lock()
		if payments[c.how] != c.payments {
			t.Errorf("%s: the partner got %d payments, want %d", c.how, payments[c.how], c.payments)
		}
		mu.Unlock()
	}
}
