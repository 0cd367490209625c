package python_test

import (
	"encoding/json"
	"fmt"
	"go/version"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
	"signalbox.internal/node/service"
)

type exchange struct{ service, input, want string }

// expect checks that each result, or the description of each error, contains the wanted text.
func (r *rig) expect(exchanges ...exchange) {
	r.t.Helper()
	for _, x := range exchanges {
		got, err := r.call(r.t.Context(), x.service, x.input)
		if err != nil {
			details, _ := json.Marshal(err.Details)
			got = fmt.Sprintf("%d %s %s (%v)", err.HTTPStatus(), err.Code, details, err)
		}
		if !strings.Contains(got, x.want) || err != nil && !strings.Contains(x.want, err.Code) && !strings.Contains(x.want, "pointer") {
			r.t.Errorf("%s %s: got %s, want %s", x.service, x.input, got, x.want)
		}
	}
}

func TestPydanticAndNumPy(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	r := newRig(t, python.Config{Interpreter: testkit.PythonWith(t, "pydantic", "numpy")}).deploy(testdata(t, "models.py"))
	line, _ := r.registry.Get("line")
	if price := shape.Of(line.Input).In(shape.Notation{Decimal: ','}).Convert(ordered.Of("price", "1.250"), nil); !reflect.DeepEqual(price, ordered.Of("price", "1250")) {
		t.Errorf("with a decimal comma, the Decimal 1.250 is read as %v by the schema %s", price, line.Input)
	}
	const order = `{"orderCode":"ä1","lines":[{"price":"12345678901234567890.15","parts":[{"price":1}]}],"at":"2026-01-02T03:04:05","notes":[null],"size":[1,2]}`
	r.expect(
		exchange{"order", order, "24691357802469135780.30"},
		exchange{"order", order, `"at":"2026-01-02T03:04:05","notes":[null],"size":[1,2],"kind":"web"}`},
		exchange{"order", `{"orderCode":"a1","lines":[{"price":1}],"at":null}`, `{"orderCode":"a1",`},
		exchange{"order", `{"lines":[]}`, "400 invalid_input"},
		exchange{"order", `{"orderCode":"a1","lines":[{"price":1,"quantity":0}]}`, `"pointer":"/lines/0/quantity"`},
		exchange{"order", `{"orderCode":"x1","lines":[{"price":-1}]}`, `},{"pointer":"/lines/0/price","message":"`},
		exchange{"line", `{"price":1}`, `["price"]`},
		exchange{"batch", `{"orders":[` + order + `]}`, `{"first":"ä1","extra":true}`},
		exchange{"batch", `{"orders":[{"orderCode":"x1","lines":[{"price":-1}]}]}`, `{"pointer":"/orders/0/lines/0/price"`},
		exchange{"count", `{"n":1}`, "1"},
		exchange{"count", `{"n":0}`, `400 invalid_input [{"pointer":"/n"`},
		exchange{"login", `{"password":"abc"}`, `{"password":"**********"}`},
		exchange{"secret", `"plain"`, "3"},
		exchange{"secret", `"model"`, "500 internal null (internal: the service failed (TypeError: the field password is a secret"},
		exchange{"secret", `"result"`, "500 internal null (internal: the service failed (TypeError: login has run, but the secret password is masked"},
		exchange{"total", "", `{"amount":"6"}`},
		exchange{"arrays", "", `[9223372036854775808,0.1,true,[[1,0],[0,1]],[0.1],["2026-01-02T03:04:05"],5]`},
		exchange{"arrays", `"nan"`, `500 invalid_output [{"pointer":"/value"`},
		exchange{"arrays", `"delta"`, `500 invalid_output [{"pointer":"/value"`},
	)
}

func TestNaiveDatetimes(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{}).deploy(source("times.py", `from datetime import datetime
from signalbox import LocalDateTime, service
@service("local")
def local(ctx, at: LocalDateTime) -> LocalDateTime: return at.replace(hour=1)
@service("naive")
def naive(ctx) -> datetime: return datetime(2026, 1, 2)`))
	r.expect(
		exchange{"local", `"2026-01-02T03:04:05.5"`, `"2026-01-02T01:04:05.500000"`},
		exchange{"local", `"2026-01-02T03:04:05Z"`, "400 invalid_input"},
		exchange{"local", `"2026-13-02T03:04:05"`, "400 invalid_input"},
	)
	if err := r.registry.Switch([]service.Binding{{Name: "naive", From: r.bindings["naive"].From}}); err != nil { // without validate_output
		t.Fatal(err)
	}
	r.must("naive", "")
	r.must("naive", "")
	if got := strings.Count(r.log.String(), "without a UTC offset"); got != 1 {
		t.Errorf("got %d warnings, want 1", got)
	}
}

// TestNewerSyntax runs the cases that the interpreter supports. The chaos tier has one for all of them.
func TestNewerSyntax(t *testing.T) {
	t.Parallel()
	found, err := python.Find(t.Context(), testkit.Python(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		since, code string
		exchanges   []exchange
	}{
		{"3.11", `import asyncio
async def divide(): 1 / 0
@service("f")
async def f(ctx):
    async with asyncio.TaskGroup() as group: group.create_task(divide())`, []exchange{
			{"f", "", "500 internal null (internal: the service failed (ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception); caused by ZeroDivisionError: division by zero at a.py:3"},
		}},
		{"3.12", `from decimal import Decimal
type Json = int | str | list[Json] | dict[str, Json]
type Tree[T] = T | list[Tree[T]]
@service("f")
def f(ctx, value: Json) -> Json: return value
@service("g")
def g(ctx, value: Tree[Decimal]) -> str: return repr(value)`, []exchange{
			{"f", `{"a":[1,{"b":"c"}]}`, `{"a":[1,{"b":"c"}]}`},
			{"f", `{"a":[true]}`, "400 invalid_input"},
			{"g", `[["1.0"]]`, `[[Decimal('1.0')]]`},
		}},
		{"3.14", `from dataclasses import dataclass
from typing import TYPE_CHECKING
if TYPE_CHECKING:
    from signalbox import Context
@service("f")
def f(ctx: Context, n: Node | None) -> list[Node]: return [n.next]
@dataclass
class Node:
    next: Node | None = None`, []exchange{{"f", `{"next":{}}`, `[{"next":null}]`}, {"f", `{"next":1}`, "400 invalid_input"}}},
	} {
		// Go's versions are ordered as Python's are.
		if version.Compare("go"+found.Version, "go"+tc.since) >= 0 {
			newRig(t, python.Config{}).deploy(source("a.py", "from signalbox import service\n"+tc.code)).expect(tc.exchanges...)
		}
	}
}
