package admin_test

import (
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

type echoPage struct {
	Limit wire.Limit `query:"limit"`
}

type echoBody struct {
	Text string `json:"text"`
}

// echoInput has every kind of field.
type echoInput struct {
	Name string `path:"name"`
	echoPage
	Owner   string    `query:"owner" required:"true" help:"the owner"`
	Tags    []string  `query:"tag"`
	All     bool      `query:"all"`
	Content *bool     `query:"content"`
	Count   int       `query:"count"`
	Base    *int64    `query:"base"`
	From    time.Time `query:"from" help:"start ({time})"`
	Match   string    `header:"X-Match"`
	Body    echoBody  `body:"json"`
}

var echo = wire.Op[echoInput, echoBody]{ID: "echo", Method: http.MethodPost, Path: "/echo/{name}", Role: odb.Operator, Effect: wire.ReadOnly}

// echoRig serves the operation echo, and reports each input that reaches its handler.
func echoRig(t *testing.T) (*rig, chan echoInput) {
	t.Helper()
	got := make(chan echoInput, 1)
	route := endpoint.Handle(echo, func(_ *endpoint.Call, in echoInput) (echoBody, error) {
		got <- in
		return in.Body, nil
	})
	return newRigWith(t, func(cfg *parts, _ *box) { cfg.Routes = []endpoint.Route{route} }), got
}

func TestOperationCarriesItsInput(t *testing.T) {
	t.Parallel()
	r, got := echoRig(t)
	for name, in := range map[string]echoInput{
		"minimal": {Name: "a", Owner: "b", echoPage: echoPage{Limit: 100}},
		"complete": {
			Name: "a/b {name} 100%", echoPage: echoPage{Limit: 7}, Owner: "x&y=ü", Tags: []string{"a,b", ""}, All: true, Content: new(false),
			Count: 3, Base: new(int64(0)), From: time.Date(2026, 3, 4, 5, 6, 7, 8, time.UTC), Match: `"3"`, Body: echoBody{Text: "<b>"},
		},
	} {
		out, err := r.as(t, odb.Operator).Call(t.Context(), echo, in)
		must(t, err)
		received := <-got
		received.From = received.From.UTC()
		if !reflect.DeepEqual(received, in) || out != in.Body {
			t.Errorf("%s: the handler got %+v and the client %+v, want %+v", name, received, out, in)
		}
	}
	_, err := r.as(t, odb.Support).Call(t.Context(), echo, echoInput{Name: "a", Owner: "b"})
	problemOf(t, err, http.StatusForbidden)
}

func TestOperationRejectsBadInput(t *testing.T) {
	t.Parallel()
	r, got := echoRig(t)
	for query, want := range map[string]string{
		"":                    "the query parameter owner is required",
		"owner=a&owner=b":     "duplicate query parameter owner",
		"owner=a&ownr=b":      `did you mean "owner"`,
		"owner=a&all=yes":     "expected true or false",
		"owner=a&count=-1":    "expected a non-negative integer",
		"owner=a&limit=1001":  "exceeds the maximum of 1000",
		"owner=a&from=sunset": "invalid query parameter from",
	} {
		p := r.call(t, http.MethodPost, "/api/v1/echo/a?"+query, `{"text":""}`).problem(t)
		if p.Status != http.StatusBadRequest || !strings.Contains(p.Detail, want) {
			t.Errorf("?%s: got %d %q, want 400 with %q", query, p.Status, p.Detail, want)
		}
	}
	if p := r.call(t, http.MethodPost, "/api/v1/echo/a?owner=a", `{"txt":""}`).problem(t); len(p.Errors) != 2 {
		t.Errorf("got the errors %v, want a missing and an unknown field", p.Errors)
	}
	if len(got) != 0 {
		t.Errorf("the handler ran with %+v", <-got)
	}
}

func TestRouteWithTwoHandlersIsRejected(t *testing.T) {
	t.Parallel()
	var cfg parts
	r := newRigWith(t, func(c *parts, _ *box) { cfg = *c })
	route := endpoint.Handle(echo, func(*endpoint.Call, echoInput) (echoBody, error) { return echoBody{}, nil })
	cfg.Registerer = nil
	cfg.Routes = []endpoint.Route{route, route}
	if _, err := newAPI(cfg, r.box); err == nil || !strings.Contains(err.Error(), "POST /echo/{name} has two handlers") {
		t.Errorf("got %v, want an error that names the route", err)
	}
}

func TestEmptyListIsNotNull(t *testing.T) {
	t.Parallel()
	op := wire.Op[wire.None, api.List[echoBody]]{ID: "listEchoes", Method: http.MethodGet, Path: "/echoes", Role: odb.Viewer}
	route := endpoint.Handle(op, func(*endpoint.Call, wire.None) (api.List[echoBody], error) { return api.List[echoBody]{}, nil })
	r := newRigWith(t, func(cfg *parts, _ *box) { cfg.Routes = []endpoint.Route{route} })
	if got := strings.TrimSpace(string(r.call(t, http.MethodGet, "/api/v1/echoes", "").body)); got != `{"items":[]}` {
		t.Errorf("got %s, want an empty array", got)
	}
}
