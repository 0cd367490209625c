package generate

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// Conversions and functions return undefined for an absent, null or empty value alike. A field then evaluates the state
// of its inputs, which this file generates. Records therefore stay as they are, and so do their digests.

// emptyState is the code of the state of empty text.
const emptyState = `""`

// computedState describes the state of the field that a compute step adds.
type computedState struct {
	function  string // empty if the state is always [emptyState]
	meta, ctx bool   // the function needs them
}

// state returns the code of the state that a value has if it is empty.
func (g *generator) state(s scope, at string, v model.Value) string {
	s.tolerant = true
	switch {
	case v.Default != "":
		return emptyState
	case isNullOrEndsInNull(v):
		g.imports["nil"] = true
		return "nil"
	case v.From != "":
		return g.pathState(s, v.From)
	case v.Each != "":
		return cmp.Or(g.listState(s, g.listPath(at+".each", v.Each)), emptyState)
	case v.Expression != "":
		return g.expression(s, at+".expression", v.Expression)
	}
	var states []string
	for _, path := range templatePaths(v.Template) {
		if path != "" {
			states = append(states, g.pathState(s, path))
		}
	}
	for i, arg := range v.Args {
		states = append(states, g.state(s, index(at+".args", i), arg))
	}
	if v.If == nil {
		return g.combinedState(states)
	}
	states = append(states, emptyState, emptyState)
	if states[0] == states[1] {
		return states[0]
	}
	return "(" + g.condition(s, at+".if", *v.If) + " ? " + states[0] + " : " + states[1] + ")"
}

// isNullOrEndsInNull reports whether a value is the constant null, or falls back to it.
func isNullOrEndsInNull(v model.Value) bool {
	return v.Null || v.Op == "first" && len(v.Args) > 0 && v.Args[len(v.Args)-1].Null
}

func (g *generator) combinedState(states []string) string {
	states = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(states))), func(code string) bool { return code == emptyState })
	switch len(states) {
	case 0:
		return emptyState
	case 1:
		return states[0]
	}
	return g.call("combinedState", states...)
}

func (g *generator) pathState(s scope, text string) string {
	p := g.fieldPath("", text)
	if len(p) == 3 && p[0].Name == "$meta" {
		s.meta = true
		return g.stateAt("meta", p[1:])
	}
	if g.isNeverNull(p) {
		return emptyState
	}
	s = g.withParentSegment(s, text)
	from, rest := g.locate(s, p)
	step, isComputed := g.computeStepOf(p)
	isHL7 := g.m.Source.Format == "hl7" && !strings.Contains(g.withinRow(p).String(), "$")
	switch {
	case listsOf(rest) != nil:
		return cmp.Or(g.listState(s, p), emptyState)
	case isComputed && len(rest) > 0:
		return g.callStepState(s, step, p, g.access(from, rest[:len(rest)-1]))
	case isHL7 && isRepetition(p[:len(p)-len(rest)]):
		return g.call("hl7State", from, repetitionPath(from, rest))
	case isHL7 && len(rest) == 1:
		return g.call("hl7State", from, quote(rest[0].Name))
	}
	return g.stateAt(from, rest)
}

func (g *generator) stateAt(from string, p model.Path) string {
	return g.call("stateAt", append([]string{from}, mapped(p, segmentLiteral)...)...)
}

// listState returns the state of the first list in a path that is not in scope. It returns "" if there is none, or if
// the source cannot distinguish an absent list from an empty one.
func (g *generator) listState(s scope, p model.Path) string {
	from, rest := g.locate(s, p)
	lists := listsOf(rest)
	if len(lists) == 0 || among(g.m.Source.Format, "xml, hl7") || rest[0].List || rest[0] == rowsPath[0] {
		return ""
	}
	return g.stateAt(from, lists[0][:len(lists[0])-1])
}

// isNeverNull reports whether a path is always present: a required column of a file, a total, or metadata.
func (g *generator) isNeverNull(p model.Path) bool {
	if len(p) == 0 || p[0].Name == "$meta" {
		return len(p) < 3
	}
	if step, ok := g.computeStepOf(p); ok {
		return g.onlyEmptySteps[step]
	}
	inRow := g.withinRow(p)
	if len(inRow) != 1 {
		return false
	}
	isTotal := func(step model.Step) bool {
		return step.Group != nil && slices.ContainsFunc(step.Group.Totals, func(t model.Total) bool { return "$"+t.Name == p[0].Name })
	}
	isColumn := g.isTable() && !strings.HasPrefix(inRow[0].Name, "$") && !g.known[inRow.String()].optional
	return isColumn || slices.ContainsFunc(g.m.Steps, isTotal)
}

// isOnlyEmpty reports whether a value can be empty, but neither absent nor null. Its state then needs no code.
func (g *generator) isOnlyEmpty(v model.Value) bool {
	if v.Default != "" {
		return true
	}
	mayBeNull := func(path string) bool { return path != "" && !g.isNeverNull(g.quietPath(path)) }
	return !v.Null && v.Expression == "" && !slices.ContainsFunc(append(templatePaths(v.Template), v.From), mayBeNull) &&
		!slices.ContainsFunc(v.Args, func(arg model.Value) bool { return !g.isOnlyEmpty(arg) })
}

// noteComputed records the field of a valid step, if that computes one.
func (g *generator) noteComputed(i int) {
	step := g.m.Steps[i]
	if step.Compute == nil {
		return
	}
	g.onlyEmptySteps[i] = g.isOnlyEmpty(*step.Compute)
	g.computeSteps[child(g.listPath(index("steps", i)+".each", step.Each), "$"+step.Name).String()] = i
}

// computeStepOf returns the index of the step that has added the field at a path.
func (g *generator) computeStepOf(p model.Path) (int, bool) {
	step, ok := g.computeSteps[p.String()]
	if !ok {
		step, ok = g.computeSteps[g.withinRow(p).String()]
	}
	return step, ok
}

// callStepState returns the state of a computed field at p, which is a member of item.
func (g *generator) callStepState(s scope, step int, p model.Path, item string) string {
	state, record := g.stepState(step), "record"
	if state.function == "" {
		return emptyState
	}
	if g.grouped && hasPrefix(p, rowsPath) && !g.followsGroup(step) {
		record, _ = s.locate(rowsPath)
	}
	args := []string{record, item}
	if state.meta || state.ctx {
		s.meta, args = true, append(args, "meta")
	}
	if state.ctx {
		s.ctx, args = true, append(args, "ctx")
	}
	return state.function + "(" + strings.Join(args, ", ") + ")"
}

func (g *generator) followsGroup(step int) bool {
	return slices.ContainsFunc(g.m.Steps[:step], func(s model.Step) bool { return s.Group != nil })
}

// stepState declares the function for the state of a compute step when it is first needed.
func (g *generator) stepState(i int) computedState {
	if state, ok := g.computedStates[i]; ok {
		return state
	}
	g.computedStates[i] = computedState{}
	defer func(grouped bool) { g.grouped = grouped }(g.grouped)
	g.grouped = g.followsGroup(i)
	at, step, s := index("steps", i), g.m.Steps[i], recordScope()
	if each := g.listPath(at+".each", step.Each); each != nil {
		s = s.enter(each)
	}
	code := g.state(s, at+".compute", *step.Compute)
	parameters := []string{"record", "item", "meta", "ctx"}
	switch {
	case code == emptyState:
		return computedState{}
	case s.ctx:
	case s.meta:
		parameters = parameters[:3]
	case len(s.variables) > 1:
		parameters = parameters[:2]
	default:
		parameters = parameters[:1]
	}
	function := g.hoist("stateOf", step.Name, g.call("stepState", arrow(strings.Join(parameters, ", "), code)))
	g.computedStates[i] = computedState{function: function, meta: s.meta, ctx: s.ctx}
	return g.computedStates[i]
}

// withStates completes the code of a converted value with what its target gets for each state.
func (g *generator) withStates(s scope, f field, code string, results stateResults) string {
	state := emptyState
	if results != (stateResults{}) && !f.isRequired() && !g.isOnlyEmpty(*f.Value) {
		// The value has already noted what it reads.
		quiet := s
		quiet.usage = &usage{}
		state = g.state(quiet, f.at+".value", *f.Value)
		s.meta, s.ctx = s.meta || quiet.meta, s.ctx || quiet.ctx
	}
	if state == emptyState {
		if results.empty == "" || f.isRequired() {
			return code
		}
		return code + " ?? " + results.empty
	}
	var o object
	for _, entry := range [][2]string{{"empty", results.empty}, {"null", results.null}, {"nil", results.nil}} {
		if entry[1] != "" {
			o.set(entry[0], entry[1])
		}
	}
	return code + " ?? " + g.hoist("empty", "value", g.call("byState", o.String())) + "(" + state + ")"
}

// convertedField returns the code of a field's value in its target.
func (g *generator) convertedField(s scope, t *target, f field, o operand, context columns.Context) string {
	results := g.resultsOf(t, f)
	context.OmitsEmpty = results != (stateResults{})
	context.MarksNumbers = g.noteUntyped(t, f, o).Comma
	return g.withStates(s, f, g.converter(f.at+".value", o, f.Field, context)+"("+o.code+")", results)
}

// unlessAbsent returns the code of a list of results, or fallback if the source lacks the list that it follows.
func (g *generator) unlessAbsent(s scope, list model.Path, code, fallback string) string {
	state := g.listState(s, list)
	if state == "" {
		return code
	}
	return "(" + state + " === undefined ? " + fallback + " : " + code + ")"
}
