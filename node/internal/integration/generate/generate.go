// Package generate validates integration.yaml, compiles it into a [pipeline.Program], and writes the files and the
// channel or job of its package. One pass validates and compiles a model, so both always agree. It performs no I/O.
package generate

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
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

// Generate returns the package of a model. An invalid model is compiled for a preview, in which an
// invalid step passes its records on, an invalid field is empty, and an invalid target cannot write.
func Generate(m model.Model) Result {
	g := newGenerator(m)
	r := Result{Service: g.serviceName(), Definitions: g.definitions()}
	description, describeErr := describe(m, g.errors > 0)
	g.writesTests = true
	g.compile()
	r.Description, r.Expressions, r.Services, r.Module = description, len(g.scripts), g.services(r.Service), g.moduleCode(description)
	r.Files = map[string]string{IntegrationFile: g.integrationCode(description), MainFile: g.mainCode(r.Services), testFile: g.testCode()}
	r.Queues = g.queueDefinitions()
	for name, code := range r.Files {
		r.Files[name] = Stamp("//", code)
	}
	text, err := Marshal(m)
	g.check("", cmp.Or(err, describeErr))
	r.Files[model.File], r.Problems = string(text), g.problems
	return r
}

type generator struct {
	report
	m model.Model

	scripts  []script           // the expressions, by their index in evaluate
	evaluate pipeline.Evaluator // nil unless the program will run

	fields  []model.SourceField // at the current stage, without metadata
	known   map[string]origin   // by path
	stages  []model.Stage
	grouped bool
	sampled bool // source.fields lists more than the optional fields

	parents   parents
	lines     *layout.Layout        // of a source in fixed or csv
	workbooks map[int][]output.Part // the parts so far, by the index of the last target that shares each

	usesFileName bool // a value reads the name of the source's file

	computeSteps   map[string]int // by the path of their field
	onlyEmptySteps map[int]bool   // see [generator.isOnlyEmpty]
	computedStates map[int]expr.Expr

	columns   []string      // that a table must have
	notations []notationUse // of the conversions so far
	lookups   []model.Path  // the fields that have the rows of lookups
	copies    []listCopy    // the fields that the steps list have added
	demand    demand
	usesRows  bool
	external  bool // the mapping needs a connection or a dictionary
	uses      []service.Use
	queues    []queue

	anyValue *valuesCheck

	writesTests bool
	tests       []string
	testsHL7    bool // a test needs [hl7TestImports]

	replies        []describedReply
	parameterNames map[string][]string // those of $meta.params and $meta.query that are read

	responses []response // of the targets so far
	late      lateness
	lateRoute *response // the last one on which the condition of a target depends
}

func newGenerator(m model.Model) *generator {
	g := &generator{m: m, anyValue: &valuesCheck{}, known: map[string]origin{}, report: report{problems: []model.Problem{}}}
	g.computeSteps, g.onlyEmptySteps, g.computedStates = map[string]int{}, map[int]bool{}, map[int]expr.Expr{}
	g.parameterNames, g.workbooks = map[string][]string{}, map[int][]output.Part{}
	g.limit("doc", len(m.Doc), maxDoc)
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
	g.parents = make(parents, parentLevels(g.m))
	g.declareSource()
	g.declareLayout()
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

// compile validates the source, the steps and the targets, and returns their program.
func (g *generator) compile() pipeline.Program {
	source, position, keys, steps, targets := g.reader(), g.position(), g.keys(), g.steps(), g.targets()
	in := &pipeline.Integration{
		Name: g.m.Name, Source: source(), Position: position, Notation: notationOf(g.m.Source), Keys: keys, KeyPaths: g.keyPaths(),
		Steps: mapped(steps, func(step deferred[pipeline.Step]) pipeline.Step { return step() }), Targets: targets, SDKLevel: pipeline.SDKLevel,
	}
	if position != nil {
		position.Used = g.usedFields(position.Type)
	}
	g.warnOfHeldWrites()
	in.OnInvalid, in.OnEmpty = g.onInvalid(), g.choice("source.on_empty", g.m.Source.OnEmpty, "skip, write, fail")
	g.describeStoredReplies(in.OnInvalid)
	return pipeline.Program{Integration: in, Queues: mapped(g.queues, func(q queue) *pipeline.Queue { return q.receiver })}
}

// deferred returns a part that depends on the fields that later parts use.
type deferred[T any] func() T

func (g *generator) keys() (keys []pipeline.Key) {
	if !g.limit("keys", len(g.m.Keys), maxKeys) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(g.m.Keys)) {
		at, before, s := "keys."+name, g.errors, recordScope()
		g.check(at, odb.CheckKeyName(name))
		s.tolerant = true
		key, _ := g.readAll(s, at, g.m.Keys[name])
		if g.errors == before {
			keys = append(keys, pipeline.Key{Name: name, Read: expr.Func[any](key.code)})
		}
	}
	return inKeyOrder(keys, func(k pipeline.Key) string { return k.Name })
}

func (g *generator) keyPaths() map[string]string {
	paths := maps.Clone(g.m.Keys)
	maps.DeleteFunc(paths, func(name, path string) bool { return path == name })
	return paths
}

// inKeyOrder orders parts as an object orders its keys: integers come first.
func inKeyOrder[T any](parts []T, nameOf func(T) string) []T {
	shape := value.NewShape(mapped(parts, nameOf)...)
	slices.SortStableFunc(parts, func(a, b T) int { return shape.Index(nameOf(a)) - shape.Index(nameOf(b)) })
	return parts
}

func mapped[T, U any](list []T, f func(T) U) []U {
	out := make([]U, len(list))
	for i, element := range list {
		out[i] = f(element)
	}
	return out
}
