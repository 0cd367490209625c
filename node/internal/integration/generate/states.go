package generate

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

// Conversions and functions return no value for an absent, null or empty value alike. A field then evaluates the state
// of its inputs, which this file compiles. Records therefore stay as they are, and so do their digests.

// emptyState is the state of empty text.
var emptyState = expr.Constant("")

// state returns the state that a value has if it is empty.
func (g *generator) state(s scope, at string, v model.Value) expr.Expr {
	s.tolerant = true
	switch {
	case v.Default != "":
		return emptyState
	case isNullOrEndsInNull(v):
		return nilState
	case v.From != "":
		return g.pathState(s, v.From)
	case v.Each != "":
		return g.listState(s, g.listPath(at+".each", v.Each))
	case v.Expression != "":
		return g.expression(s, at+".expression", v.Expression)
	}
	var states []expr.Expr
	for _, path := range templatePaths(v.Template) {
		if path != "" {
			states = append(states, g.pathState(s, path))
		}
	}
	for i, arg := range v.Args {
		states = append(states, g.state(s, index(at+".args", i), arg))
	}
	if v.If == nil {
		return stateOfAll(states)
	}
	states = append(states, emptyState, emptyState)
	if states[0].Is(states[1]) {
		return states[0]
	}
	return expr.If(g.condition(s, at+".if", *v.If), states[0], states[1])
}

// isNullOrEndsInNull reports whether a value is the constant null, or falls back to it.
func isNullOrEndsInNull(v model.Value) bool {
	return v.Null || v.Op == "first" && len(v.Args) > 0 && v.Args[len(v.Args)-1].Null
}

// stateOfAll returns the state of a value that is computed from several.
func stateOfAll(states []expr.Expr) expr.Expr {
	slices.SortFunc(states, func(a, b expr.Expr) int { return cmp.Compare(a.Key, b.Key) })
	switch states = slices.DeleteFunc(slices.CompactFunc(states, expr.Expr.Is), emptyState.Is); len(states) {
	case 0:
		return emptyState
	case 1:
		return states[0]
	}
	return combinedState(states)
}

func (g *generator) pathState(s scope, text string) expr.Expr {
	p := g.fieldPath("", text)
	if len(p) == 3 && p[0].Name == "$meta" {
		return stateAt(expr.MetaFields, p[1:])
	}
	if g.isNeverNull(p) {
		return emptyState
	}
	s = g.withParentSegment(s, text)
	from, rest := g.locate(s, p)
	step, isComputed := g.computeStepOf(p)
	_, wasComputed := g.computeStepOf(g.original(p))
	isHL7 := g.m.Source.Format == "hl7" && !strings.Contains(g.withinRow(p).String(), "$")
	switch {
	case listsOf(rest) != nil:
		return g.listState(s, p)
	case isComputed && len(rest) > 0:
		return g.callStepState(s, step, p, access(from, rest[:len(rest)-1]))
	case wasComputed && len(rest) > 0: // a copy has its state
		return memberState(g.stateAt(from, rest[:len(rest)-1]), rest[len(rest)-1].Name)
	case isHL7 && isRepetition(p[:len(p)-len(rest)]):
		return hl7State(from, repetitionPath(from, rest))
	case isHL7 && len(rest) == 1:
		return hl7State(from, expr.Constant(rest[0].Name))
	}
	return g.stateAt(from, rest)
}

// stateAt returns the state at a path. An element that a step has not found in its list is null, with all its fields.
func (g *generator) stateAt(from expr.Expr, p model.Path) expr.Expr {
	for i, segment := range p {
		if slices.ContainsFunc(g.copies, func(c listCopy) bool { return c.mayBeMissing && c.name == segment.Name }) {
			return g.stateAt(memberState(stateAt(from, p[:i]), segment.Name), p[i+1:])
		}
	}
	return stateAt(from, p)
}

// listState returns the state of the first list in a path that is not in scope. It is [emptyState] if there is none,
// or if the source cannot distinguish an absent list from an empty one.
func (g *generator) listState(s scope, p model.Path) expr.Expr {
	from, rest := g.locate(s, p)
	lists := listsOf(rest)
	if len(lists) == 0 || g.omitsEmptyLists() || rest[0].List || rest[0] == rowsPath[0] {
		return emptyState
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
	if g.indexedList(p) != nil {
		return true
	}
	inRow := g.withinRow(g.original(p))
	if len(inRow) != 1 || g.mayBeMissing(p) {
		return false
	}
	isTotal := func(step model.Step) bool {
		return step.Group != nil && slices.ContainsFunc(step.Group.Totals, func(t model.Total) bool { return "$"+t.Name == p[0].Name })
	}
	isColumn := g.isTable() && !strings.HasPrefix(inRow[0].Name, "$") && !g.known[inRow.String()].optional
	return isColumn || slices.ContainsFunc(g.m.Steps, isTotal)
}

// isOnlyEmpty reports whether a value can be empty, but neither absent nor null. Its state is then never evaluated.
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
func (g *generator) callStepState(s scope, step int, p model.Path, item expr.Expr) expr.Expr {
	state, record := g.stepState(step), expr.Record
	if state.Is(emptyState) {
		return emptyState
	}
	if g.grouped && hasPrefix(p, rowsPath) && !g.followsGroup(step) {
		record, _ = s.locate(rowsPath)
	}
	return expr.Subroutine(step, state, record, item)
}

func (g *generator) followsGroup(step int) bool {
	return slices.ContainsFunc(g.m.Steps[:step], func(s model.Step) bool { return s.Group != nil })
}

// stepState compiles the state of a compute step when it is first needed.
func (g *generator) stepState(i int) expr.Expr {
	if state, ok := g.computedStates[i]; ok {
		return state
	}
	g.computedStates[i] = emptyState
	defer func(grouped bool) { g.grouped = grouped }(g.grouped)
	g.grouped = g.followsGroup(i)
	at, step, s := index("steps", i), g.m.Steps[i], recordScope()
	if each := g.listPath(at+".each", step.Each); each != nil {
		s = s.enterStep(each)
	}
	state := g.state(s, at+".compute", *step.Compute)
	g.computedStates[i] = state
	return state
}

// withStates completes a converted value with what its target gets for each state.
func (g *generator) withStates(s scope, f field, code expr.Expr, results stateResults) expr.Expr {
	state := emptyState
	if results != (stateResults{}) && !f.isRequired() && !g.isOnlyEmpty(*f.Value) {
		s.usage = &usage{} // the value has already noted what it reads
		state = g.state(s, f.at+".value", *f.Value)
	}
	switch {
	case !state.Is(emptyState):
		return code.Or(byState(results, state))
	case results.empty == nil || f.isRequired():
		return code
	}
	return code.Or(expr.Constant(results.empty))
}

// convertedField returns a field's value in its target.
func (g *generator) convertedField(s scope, t *target, f field, o operand, context columns.Context) expr.Expr {
	results := g.resultsOf(t, f)
	context.OmitsEmpty = results != (stateResults{})
	context.MarksNumbers = g.noteUntyped(t, f, o).Comma
	return g.withStates(s, f, g.converter(f.at+".value", o, f.Field, context).of(o.code), results)
}

// unlessAbsent returns a list of results, or fallback if the source lacks the list that it follows.
func (g *generator) unlessAbsent(s scope, list model.Path, code, fallback expr.Expr) expr.Expr {
	state := g.listState(s, list)
	if state.Is(emptyState) {
		return code
	}
	return expr.If(isAbsent(state), fallback, code)
}
