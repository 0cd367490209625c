package python_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/python"
)

const declares = "from signalbox import service\n@service('a')\n"

func TestBuildErrors(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{})
	for name, tc := range map[string]struct {
		files []string
		want  []string
	}{
		"syntax": {[]string{"old.py", "\nprint 'x'", "sub/b.py", "def f(:", "c.py", "\xff", "d.py", "\x00"}, []string{
			"old.py:2:1: SyntaxError: Missing parentheses", "Python 2 syntax is not supported", "sub/b.py:1:7", "c.py", "d.py",
		}},
		"missing import": {[]string{"a.py", "import signalbox, helper", "helper.py", "\nimport no_such_module"}, []string{
			"helper.py:2:1: the module no_such_module is not installed on node n1",
		}},
		"declarations": {
			[]string{"a.py", declares + "def a(ctx, x: complex):\n  import no_such_module\n@service('a')\ndef b(ctx): ...\n@service('c', timeout='soon')\ndef c(ctx): ..."},
			[]string{"a.py:2:1: service a: the type <class 'complex'>", "a.py:4:1: the module no_such_module", "a.py:5:1: the service a is declared twice", `a.py:7:1: service c: invalid timeout "soon"`},
		},
		"signature":  {[]string{"a.py", declares + "def a(): ..."}, []string{"TypeError: service a: the function must accept (ctx) or (ctx, input)"}},
		"no service": {[]string{"a.py", "x = 1"}, []string{"no service is declared"}},
		"exit":       {[]string{"a.py", "import signalbox, os; os._exit(5)"}, []string{"exit status 5"}},
	} {
		_, err := r.Check(t.Context(), source(tc.files...))
		for _, want := range tc.want {
			if _, ok := errors.AsType[*engine.BuildError](err); !ok || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %s", name, err, want)
			}
		}
	}
	r.workers(0)
}

func TestUnusableEngine(t *testing.T) {
	t.Parallel()
	for want, cfg := range map[string]python.Config{
		`node n2 has Python disabled; to enable it, set python = "python3"`:                {Node: "n2"},
		"node n2 has no usable Python: cannot run the Python interpreter no-such-python-3": {Node: "n2", Interpreter: "no-such-python-3"},
	} {
		e := python.New(cfg)
		if _, err := e.Load(t.Context(), source("a.py", bystander)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
		e.Close()
	}
	r := newRig(t, python.Config{LoadTimeout: 500 * time.Millisecond})
	if _, err := r.Load(t.Context(), source("a.py", "import signalbox\nwhile True: pass")); err == nil || !strings.Contains(err.Error(), "ran for more than 500ms") {
		t.Errorf("got %v for an endless import", err)
	}
	r.workers(0)
}

func TestLayoutAndUses(t *testing.T) {
	t.Parallel()
	src := source(
		"src/shop/order-api.py", `from signalbox import Context, service
from .store import load
import tiny
try:
    import no_such_module
except ImportError:
    pass
CRM = "crm"
@service("a")
def a(ctx: Context) -> int:
    """First line.

    Second."""
    if ctx.user:
        ctx.conn.http(CRM), load(ctx), ctx.invoke(b), ctx.invoke(ctx.cid)
    return tiny.VALUE
@service("b")
def b(ctx): ctx.cache("rates")
`,
		"src/shop/store.py", `def load(ctx): return ctx.conn.sql(ctx.settings["db"])`,
		"json.py", "from signalbox import service\nimport json\n@service('shadows')\ndef f(ctx): return json.dumps(1)",
		"setup.py", "raise SystemExit", "vendor/tiny/__init__.py", "VALUE = 7", "vendor/tiny/old.py", "print 1",
	)
	r := newRig(t, python.Config{}).deploy(src)
	if got := r.must("a", "null") + r.must("shadows", "null"); got != `7"1"` {
		t.Errorf("got %s", got)
	}
	uses, _ := r.registry.Uses("a")
	want := "[{http crm src/shop/order-api.py 15 23} {service b src/shop/order-api.py 15 51} {service  src/shop/order-api.py 15 66} {sql erp src/shop/store.py 1 36}]"
	if got := fmt.Sprint(uses); got != want {
		t.Errorf("got the uses %s, want %s", got, want)
	}
	if info, _ := r.registry.Get("a"); info.Doc != "First line." || string(info.Output) != `{"type":"integer"}` || info.Engine != "python" {
		t.Errorf("got %+v", info)
	}
}

func TestStoredPackageLoadsDespiteBrokenServiceFileNamedLikeATest(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{})
	src := source("a.py", declares+"def a(ctx): return 1", "b_test.py", "import no_such_module\nfrom zato.server.service import Service\nclass B(Service):\n  def handle(self): ...")
	if _, err := r.Load(t.Context(), src); err == nil || !strings.Contains(err.Error(), "b_test.py:1") {
		t.Errorf("got %v for a new package", err)
	}
	src.Stored = true
	r.deploy(src).must("a", "")
	r.logged("named like tests are ignored")
}
