// Package generate turns integration.yaml into a TypeScript package and its channel or job.
// One pass validates a model and writes its code, so both always agree. It performs no I/O.
package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Limits of a model.
const (
	maxSteps      = 50
	maxTargets    = 50
	maxFields     = 1000
	maxKeys       = 16
	maxNesting    = 16 // of values and conditions
	maxSegments   = 32 // of a path
	maxExpression = 4000
)

// The generated source files.
const (
	IntegrationFile = "src/integration.ts"
	MainFile        = "src/main.ts"
	testFile        = "src/main.test.ts"
)

// sdkLevel is a constant of this release's SDK. All generated code imports it, so it is deployed only after a
// completed upgrade, and a node of an earlier release cannot compile it.
const sdkLevel = "sdkLevel3"

// CodeFiles lists the generated source files. It is read-only.
var CodeFiles = []string{IntegrationFile, MainFile, testFile}

// Result is a generated package. It may be deployed only if its problems are [Valid].
type Result struct {
	Files       map[string]string // [model.File] and [CodeFiles]
	Service     string
	Definitions []Definition // none if the source's settings are invalid
	Queues      []Definition // the channels of the targets' queues, in the order of the targets
	Problems    []model.Problem

	Description string    // of the model, for [Load]
	Expressions int       // the number of functions that need a script
	Services    []Service // the main one, followed by those of the queues
	Module      string    // the TypeScript that stands for an import of [model.File]
}

// Service is a service of [MainFile].
type Service struct {
	Name, Doc, Timeout string
	Queue              int  // the index of the queue that it delivers, or -1 if it runs the integration
	OmitsTCPResult     bool // it returns nothing for a TCP message, because a result would replace the acknowledgement
	Uses               []service.Use
}

// Definition is the channel or job of an integration.
type Definition struct {
	Kind, Name string
	Spec       map[string]any
}

// ServiceName returns the name of the generated service.
func ServiceName(m model.Model) string { return cmp.Or(m.Service, m.Name+".run") }

// Validate returns the errors and warnings of a model.
func Validate(m model.Model) []model.Problem { return Generate(m).Problems }

// Stages returns the fields that are available before each step, and then at the targets.
func Stages(m model.Model) []model.Stage {
	g := newGenerator(m)
	g.steps()
	g.stages[len(g.stages)-1].Responses = g.responseFields()
	return g.stages
}

// Generate returns the package of a model. An invalid model gets code for a preview, in which an
// invalid step passes its records on, an invalid field is empty, and an invalid target cannot write.
func Generate(m model.Model) Result {
	g := newGenerator(m)
	r := Result{Service: g.serviceName(), Definitions: g.definitions()}
	r.Files = map[string]string{IntegrationFile: g.integrationCode(), MainFile: g.mainCode(r.Service), testFile: g.testCode()}
	r.Queues = g.queueDefinitions()
	for name, code := range r.Files {
		r.Files[name] = Stamp("//", code)
	}
	text, err := Marshal(m)
	g.check("", err)
	r.Files[model.File], r.Problems = string(text), g.problems
	return r
}

type generator struct {
	report
	module
	m model.Model

	fields  []model.SourceField // at the current stage, without metadata
	known   map[string]origin   // by path
	stages  []model.Stage
	grouped bool
	sampled bool // source.fields lists more than the optional fields

	usesFileName bool // a value reads the name of the source's file

	computeSteps   map[string]int // by the path of their field
	onlyEmptySteps map[int]bool   // see [generator.isOnlyEmpty]
	computedStates map[int]computedState

	columns   []string      // that a table must have
	notations []notationUse // of the conversions so far
	lookups   []model.Path  // the fields that have the rows of lookups
	demand    demand
	usesRows  bool
	external  bool // the mapping needs a connection or a dictionary
	uses      []string
	tests     []string
	testsHL7  bool // a test needs [hl7TestImports]
	queues    []queue

	responses []response // of the targets so far
	late      lateness
	lateRoute *response // the last one on which the condition of a target depends
}

func newGenerator(m model.Model) *generator {
	g := &generator{m: m, module: newModule(), known: map[string]origin{}, report: report{problems: []model.Problem{}}}
	g.computeSteps, g.onlyEmptySteps, g.computedStates = map[string]int{}, map[int]bool{}, map[int]computedState{}
	if m.Version != 0 {
		g.choice("version", strconv.Itoa(m.Version), strconv.Itoa(model.Version))
	}
	if !g.limit("steps", len(m.Steps), maxSteps) {
		g.m.Steps = m.Steps[:maxSteps]
	}
	if !g.limit("targets", len(m.Targets), maxTargets) {
		g.m.Targets = m.Targets[:maxTargets]
	}
	g.checkReading()
	g.declareSource()
	return g
}

// serviceName returns a name under which even an unnamed model can be previewed.
func (g *generator) serviceName() string {
	name, at := ServiceName(g.m), "name"
	if g.m.Service != "" {
		at = "service"
	}
	if g.require("name", g.m.Name) == "" || !g.check("name", odb.CheckName(g.m.Name)) || !g.check(at, odb.CheckName(name)) {
		return "integration.run"
	}
	return name
}

func (g *generator) integrationCode() string {
	read, keys, steps, targets := g.reader(), g.keys(), g.steps(), g.targets()
	var o object
	o.set("name", quote(g.m.Name))
	o.set("source", read())
	o.option("notation", notationOf(g.m.Source))
	if len(keys) > 0 {
		o.set("keys", keys.String())
	}
	if paths := g.keyPaths(); len(paths) > 0 {
		o.set("keyPaths", paths.String())
	}
	if len(steps) > 0 {
		o.set("steps", array(mapped(steps, func(step deferred) string { return step() })))
	}
	o.set("targets", array(targets))
	g.warnOfHeldWrites()
	o.option("onInvalid", g.onInvalid())
	o.option("onEmpty", g.choice("source.on_empty", g.m.Source.OnEmpty, "skip, write, fail"))
	if len(g.uses) > 0 {
		o.set("uses", arrow("ctx", array(g.uses)))
	}
	g.imports[sdkLevel] = true
	o.set("sdkLevel", sdkLevel)
	return g.source("export const integration: " + g.importType("Integration") + " = " + o.String() + ";\n")
}

// dependOn adds a call that never runs. Promotion and the flow map find dependencies by such calls.
func (g *generator) dependOn(function, name string, more ...string) {
	call := function + "(" + strings.Join(slices.Insert(more, 0, quote(name)), ", ") + ")"
	if name != "" && !slices.Contains(g.uses, call) {
		g.uses = append(g.uses, call)
	}
}

// deferred returns code that depends on the fields that later parts use.
type deferred func() string

func (g *generator) keys() (o object) {
	if !g.limit("keys", len(g.m.Keys), maxKeys) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(g.m.Keys)) {
		at, before, s := "keys."+name, g.errors, recordScope()
		g.check(at, odb.CheckKeyName(name))
		s.tolerant = true
		key, _ := g.readAll(s, at, g.m.Keys[name])
		if g.errors == before {
			o.set(name, s.arrow(nil, key.code))
		}
	}
	return o
}

func (g *generator) keyPaths() (o object) {
	for _, name := range slices.Sorted(maps.Keys(g.m.Keys)) {
		if path := g.m.Keys[name]; path != name {
			o.set(name, quote(path))
		}
	}
	return o
}

const mainTemplate = `import { service } from "@signalbox/sdk";
import { run } from "@signalbox/sdk/integration";
import { integration } from "./integration";

export const main = service({
  name: %s,
  doc: %s,
  timeout: %s,
  %s,
});
`

const tcpHandler = `handle(ctx, input) {
    const counts = run(ctx, input, integration);
    // A result would replace the channel's acknowledgement.
    return ctx.message?.tcp ? undefined : counts;
  }`

func (g *generator) mainCode(service string) string {
	handler := "handle: (ctx, input) => run(ctx, input, integration)"
	if transportOf(g.m.Source) == "tcp" {
		handler = tcpHandler
	}
	return g.withQueueServices(fmt.Sprintf(mainTemplate, quote(service), quote("Runs the integration "+g.m.Name+"."), quote(serviceTimeout), handler))
}
