package python_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/python"
)

func TestUsesDoNotDependOnTheParameterName(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{}).deploy(source("a.py", `from signalbox import Context, service
def helper(other, x):
    other.publish("no")
    return deeper(y=x)
def deeper(y): return y.variable("deep")
def unrelated(c): return c.secret("no")
def typed(k: Context): return k.dictionary("typed")
class Client:
    def __init__(self, given): self.call = given
    def send(self): return self.call.publish("field", 1)
@service("direct")
def direct(c, data):
    c.secret_ref("key"), c.publish("orders", 1), c.cache("rates"), c.invoke("other")
    data.publish("no"), data.c.cache("no"), unrelated(data), [c.cache("no") for c in data], lambda c: c.cache("no")
@service("indirect")
def indirect(call):
    same = call
    return helper(None, same), Client(call).send(), list(map(typed, [call]))
`))
	for name, want := range map[string]string{
		"direct": "cache/rates secret/key service/other topic/orders", "indirect": "dictionary/typed topic/field variable/deep",
	} {
		var got []string
		uses, _ := r.registry.Uses(name)
		for _, u := range uses {
			got = append(got, u.Kind+"/"+u.Name)
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %s", name, got, want)
		}
	}
}
