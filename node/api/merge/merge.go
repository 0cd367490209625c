// Package merge computes three-way promotions: it compares a source and a target with the origins,
// which record what that source sent before. It also reverts revisions and reports drift.
//
// It performs no I/O, and neither validates whole specs nor encrypts secrets; the target does.
package merge

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// The codes of errors in a [Result], besides "invalid".
const (
	CodeDuplicateID = "duplicate_id"
	codeNameInUse   = "name_in_use"
	codeUnknownItem = "unknown_item"
)

// Input is a project and the cluster that it is promoted to.
type Input struct {
	Source    projectapi.ProjectSource
	Documents []odb.Document
	Local     []odb.Document // applied as written, without an origin
	Packages  []odb.Package  // name, engine, hash and, unless Compile is set, services
	// Compile is called once with the packages that are copied, and sets their services. It may be nil.
	Compile func(copied []odb.Package) error

	Target  *odb.Snapshot
	Origins Origins // nil for a target that records none

	// Renamed maps a former KIND/NAME on the target to an ID. It replaces the origins in an untracked merge.
	Renamed map[string]string

	Select  []string // see [promotionapi.MergeRequest]
	Answers promotionapi.MergeAnswers
	Prune   bool

	Untracked  bool         // the target may have deleted whatever it lacks, so each creation is a conflict
	FromFolder bool         // the project comes from a folder, not directly from its cluster
	Matches    TopicMatcher // if nil, removing any pattern of a subscribed client is a conflict
}

// Result is the outcome of a merge. It must not be applied if it has conflicts or errors.
type Result struct {
	Items         []promotionapi.MergeItem
	Risks, Errors []promotionapi.MergeNotice
	Warnings      []string
	// Changes have specs as users write them: with bindings, and with secrets that may be
	// placeholders, plaintext, or encrypted for the name before a rename.
	Changes  []odb.Change
	Packages []odb.Package // those that are copied
	Origins  Origins       // after the merge, without [Origins.Stamp]
}

// Conflicts counts the items that need an answer.
func (r Result) Conflicts() (n int) {
	for _, item := range r.Items {
		if item.Action == promotionapi.MergeConflict {
			n++
		}
	}
	return n
}

// Digest identifies what a reviewer accepts. It ignores retained values, IDs and the size of
// backlogs, so it is the same for clusters that get the same changes.
func (r Result) Digest() string {
	var parts []string
	for _, item := range r.Items {
		if item.Action != promotionapi.MergeRetain {
			parts = append(parts, string(encode([]any{item.ID, item.Op, item.Action, item.Source, item.Target})))
		}
	}
	for _, n := range slices.Concat(r.Risks, r.Errors) {
		parts = append(parts, n.Code+" "+n.Item)
	}
	slices.Sort(parts)
	return hashOf(string(encode(parts)))
}

// pair is one definition or package on all three sides, each of which may lack it.
type pair struct {
	id, kind, label string // label is the name in items
	source, target  *object
	origin          *Origin
	fields          layout
	items           []promotionapi.MergeItem
	renamedHere     bool // it was matched by a former name of the target

	name         string // after the merge; empty if it does not exist then
	values, code odb.Values
	next         *Origin
}

func (p *pair) key() string { return p.kind + "/" + p.label }

type merger struct {
	in        Input
	exact     bool // a revert: no field or definition is reserved to the cluster
	layouts   layouts
	target    state
	pairs     []*pair
	names     nameTable
	answers   map[string]string
	values    map[string][]string // the keys of Answers.Values, by definition
	selected  map[string]bool
	protected map[string]string
	shared    map[string]bool // IDs that other sources promote
	out       Result
}

func newMerger(in Input) *merger {
	m := &merger{in: in, layouts: layouts{}, names: nameTable{}, shared: map[string]bool{}, protected: Protected(in.Target)}
	m.target = stateOf(in.Target, m.layouts)
	return m
}

// Merge copies what changed in the source and retains what changed on the target. The only error
// is that of Compile; faults of the input are in the result.
func Merge(in Input) (Result, error) {
	m := newMerger(in)
	m.match(m.read())
	m.linkSources()
	return m.run()
}

func (m *merger) run() (Result, error) {
	if len(m.out.Errors) == 0 {
		m.readAnswers()
	}
	if len(m.out.Errors) > 0 {
		return m.out, nil
	}
	m.checkAge()
	m.names.add(m.target)
	for _, p := range m.pairs {
		m.decideExistence(p)
		m.names[p.id] = cmp.Or(p.name, m.names[p.id], p.label)
	}
	for _, p := range m.pairs {
		if p.kind != kindService {
			m.mergeFields(p)
		}
	}
	if err := m.mergeServices(); err != nil {
		return m.out, err
	}
	m.checkRestore()
	m.checkNames()
	m.checkDuplicates()
	m.checkPositions()
	m.addDuplicateRisks()
	m.warnOfUntracked()
	m.finish()
	return m.out, nil
}

func (m *merger) fail(code, item, format string, args ...any) {
	m.out.Errors = append(m.out.Errors, promotionapi.MergeNotice{Code: code, Item: item, Message: fmt.Sprintf(format, args...)})
}

// finish collects the items, changes and origins of all pairs.
func (m *merger) finish() {
	m.out.Origins = m.in.Origins.clone()
	for _, p := range m.pairs {
		m.out.Items = append(m.out.Items, p.items...)
		m.addRisks(p)
		if p.origin != nil {
			delete(m.out.Origins, p.origin.Key)
			delete(m.out.Origins, Key{ID: p.id}) // from before the project had an ID
		}
		if p.next != nil {
			m.out.Origins[p.next.Key] = *p.next
		}
		if change, ok := m.change(p); ok {
			m.out.Changes = append(m.out.Changes, change)
		}
	}
}

func (m *merger) change(p *pair) (c odb.Change, changed bool) {
	if p.kind == KindPackage || p.target == nil && p.name == "" {
		return c, false
	}
	spec := func() json.RawMessage { return p.fields.spec(m.names, p.values, p.code) }
	if p.target == nil {
		c = odb.Change{Op: odb.Create, Kind: p.kind, Name: p.name, Spec: spec()}
		if !isFixed(p.kind) {
			c.ID = p.id
		}
		return c, true
	}
	current, _ := m.in.Target.Get(p.kind, p.target.name)
	c = odb.Change{Op: odb.Delete, Kind: p.kind, Name: current.Name, Base: current.Version}
	switch {
	case p.name == "":
	case p.name != current.Name:
		c.Op, c.NewName, c.Spec = odb.Rename, p.name, spec()
	case maps.Equal(p.values, p.target.values) && maps.Equal(p.code, p.target.code):
		return c, false
	default:
		c.Op, c.Spec = odb.Update, spec()
	}
	return c, true
}
