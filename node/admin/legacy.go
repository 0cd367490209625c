package admin

import (
	"cmp"
	"net/http"
	"reflect"
	"slices"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// route is one line of the API: what the router, the authentication and the
// OpenAPI document are made from.
type route struct {
	method  string
	path    string // chi pattern, whole
	role    odb.Role
	id      string // operationId, unique
	summary string
	query   []param
	headers []param
	body    any    // zero value of what the body is decoded to; nil: there is none
	takes   string // media type of the body when it is not JSON
	answer  any    // zero value of what is answered; nil: nothing, or media
	media   string // media type of the answer when it is not JSON of ours
	status  int
	limit   int64 // of the body, in bytes
	timeout time.Duration
	times   timetable.Direction // of relative times in the request; the default is the past
	audited bool                // a look that is in the audit log; every write is
	quiet   bool                // a POST that only asks, many times over: not in the audit log unless it is refused
	handle  handler

	// The desktop app's rules are generated from these fields; run make docs after changing them.
	effect     effect // required for POST and PUT
	dryRun     bool   // "dry_run": true in the body makes the request read-only
	readOnlyAt string // a special case of path that is read-only
}

// effect is what a request can do to a cluster. The values name constants of package app.
type effect string

const (
	readOnly    effect = "reads"
	mutating    effect = "changesIt"
	destructive effect = "destructive" // can delete data, roll back, interrupt work or revoke access
)

// param is a query parameter or a header of a request.
type param struct {
	name     string
	kind     string // JSON Schema type; "array" is a list of texts
	help     string
	required bool
}

// Sizes of bodies.
const (
	smallBody = 1 << 20
	largeBody = 64 << 20
	inputBody = 16 << 20
)

// timeHelp ends the description of a query parameter that is a time.
const timeHelp = "RFC 3339, a date and time in UTC, or a duration from now such as 7d"

type handler = func(c *endpoint.Call) (any, error)

func decode[T any](c *endpoint.Call) (T, error) { return endpoint.Decode[T](c) }

func pageLimit(c *endpoint.Call) (int, error) {
	n, err := c.PageLimit()
	return int(n), err
}

// orError hands on a value only without an error.
func orError[T any](v T, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return v, nil
}

// legacyRoutes converts the routes that no feature owns yet.
func (a *API) legacyRoutes() (all []endpoint.Route) {
	types := map[string]reflect.Type{
		"string": reflect.TypeFor[string](), "array": reflect.TypeFor[[]string](), "boolean": reflect.TypeFor[bool](), "integer": reflect.TypeFor[int](),
	}
	effects := map[effect]wire.Effect{readOnly: wire.ReadOnly, mutating: wire.Mutating, destructive: wire.Destructive}
	for _, rt := range slices.Concat(a.legacyCluster(), a.legacyWork()) {
		r := endpoint.Route{Out: reflect.TypeOf(rt.answer), Spec: wire.Spec{
			ID: rt.id, Method: rt.method, Path: rt.path, Role: rt.role, Summary: rt.summary, Effect: effects[rt.effect], DryRun: rt.dryRun, ReadOnlyAt: rt.readOnlyAt,
			Status: cmp.Or(rt.status, http.StatusOK), Media: rt.media, MaxBody: cmp.Or(rt.limit, smallBody), Timeout: cmp.Or(rt.timeout, time.Minute), Times: rt.times,
		}}
		if rt.status == 0 && rt.answer == nil && rt.media == "" {
			r.Status = http.StatusNoContent
		}
		switch {
		case rt.audited:
			r.Audit = wire.AuditReads
		case rt.quiet || rt.id == "invoke":
			r.Audit = wire.AuditDenied
		}
		switch rt.id {
		case "putKeyValue":
			r.TooLarge = "the value is too large; the limit is " + odb.Size(smallBody).String()
		case "importDictionary":
			r.TooLarge = "the dictionary is too large; the limit is " + odb.Size(odb.MaxDictionary).String()
		}
		for _, p := range rt.query {
			r.Fields = append(r.Fields, wire.Field{Place: wire.InQuery, Name: p.name, Help: p.help, Required: p.required, Type: types[p.kind]})
		}
		for _, p := range rt.headers {
			r.Fields = append(r.Fields, wire.Field{Place: wire.InHeader, Name: p.name, Help: p.help, Required: p.required, Type: types[p.kind]})
		}
		switch {
		case rt.id == "invoke":
			r.Fields = append(r.Fields, wire.Field{Place: wire.InBody, Name: wire.AnyJSON, Type: reflect.TypeOf(rt.body)})
		case rt.body != nil:
			r.Fields = append(r.Fields, wire.Field{Place: wire.InBody, Name: wire.JSONBody, Type: reflect.TypeOf(rt.body)})
		case rt.takes != "":
			r.Fields = append(r.Fields, wire.Field{Place: wire.InBody, Name: rt.takes})
		}
		all = append(all, endpoint.Untyped(r, rt.handle))
	}
	return all
}
