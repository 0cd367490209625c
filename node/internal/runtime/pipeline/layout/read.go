package layout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/fault"
)

// maxRetained limits what the first pass retains for $parent, in bytes.
const maxRetained = 64 << 20

// Reading says how the records of a file are read.
type Reading struct {
	Format  string // fixed, csv, or a standard of package edi
	Records string // the name of the line that is a record; empty for the whole file
	Parent  parent.Settings
	Decimal string // the mark of numbers that have one
	// MessageType is the only type that an interchange may have, if it is set.
	MessageType string
	// IsPartial means that the text may be only the start of a file, as a sample is.
	IsPartial bool
}

// Lines returns the format that reads a file with the layout. It serves one document at a time.
func (l *Layout) Lines(r Reading) records.Format {
	var retained [][]*value.Object // of the document that was verified last
	verify := func(text io.Reader, o records.Options) error {
		p, err := l.newParser(text, o, r, true)
		for err == nil {
			err = p.step()
		}
		if err != io.EOF { //nolint:errorlint // a wrapped one is a failure
			return err
		}
		retained = p.retained
		return nil
	}
	read := func(text io.Reader, o records.Options) (records.Reader, error) {
		p, err := l.newParser(text, o, r, false)
		if err != nil {
			return nil, err
		}
		p.retained = retained
		return p, nil
	}
	return records.Format{Name: r.Format, Read: read, Verify: verify}
}

// node is the file, or a line to which further lines can belong.
type node struct {
	progress
	object *value.Object // nil unless this pass needs it
	values []any
	claims []claim       // the totals over its content
	parent *value.Object // for the records within it
	around string        // identifies it, and the lines around it
}

// parser makes one pass over a file. The first verifies it. It also retains the lines around the records that $parent
// needs, because those can follow their records.
type parser struct {
	*Layout
	Reading
	lines      lineSource
	candidates []*Kind
	record     *Kind
	isFirst    bool
	limit      int
	toDecimal  convert.Converter
	boxes      value.Boxes

	builds  []bool // by the index of a kind
	retains []bool // by depth

	open         []node
	tally        tally
	number       int     // of the current line
	mayBeCut     bool    // it is part of a record, and its end may be missing
	lacking      *Column // a number that it lacks, if it occurs once
	isEnded      bool
	lineCount    int
	isPaddingCut bool // the current line fills a block, and lacks its end

	retained     [][]*value.Object // by depth, in their order
	retainedSize int

	current records.Record // in progress
	texts   []string       // its lines
	size    int
	ready   []records.Record
}

func (l *Layout) newParser(text io.Reader, o records.Options, r Reading, isFirst bool) (_ *parser, err error) {
	p := &parser{Layout: l, Reading: r, candidates: l.byPrefix(), record: cmp.Or(l.Find(r.Records), l.File), isFirst: isFirst}
	p.limit = cmp.Or(o.MaxRecord, records.MaxRecord)
	newSource := newFixedLines
	if r.Format == "csv" {
		newSource = newDelimitedLines
	}
	if p.lines, err = newSource(text, o); err != nil {
		return nil, err
	}
	if p.toDecimal, err = convert.New("toDecimal", "", value.Of("decimal", r.Decimal)); err != nil {
		return nil, err
	}
	p.plan()
	return p, nil
}

// encloses reports whether the records are under a kind.
func (p *parser) encloses(k *Kind) bool { return k != p.record && p.record.IsWithin(k) }

// levelOf returns the level of $parent that a kind around the records is.
func (p *parser) levelOf(k *Kind) int { return p.record.Depth - 1 - k.Depth }

// plan decides which lines this pass builds.
func (p *parser) plan() {
	p.builds, p.retains = make([]bool, len(p.Kinds)), make([]bool, p.record.Depth)
	p.retained = make([][]*value.Object, p.record.Depth)
	for _, k := range p.Kinds {
		switch {
		case k.IsWithin(p.record):
			p.builds[k.index] = !p.isFirst
		case p.encloses(k):
		case p.encloses(k.Parent):
			isWanted := p.Parent.Wants(p.levelOf(k.Parent), k.Name)
			p.builds[k.index], p.retains[k.Parent.Depth] = isWanted && p.isFirst, isWanted || p.retains[k.Parent.Depth]
		default:
			p.builds[k.index] = p.builds[k.Parent.index]
		}
	}
}

func (p *parser) needsObject(k *Kind) bool {
	switch {
	case k.Depth < p.record.Depth && p.encloses(k):
		return p.isFirst == p.retains[k.Depth] && p.Parent.Needs(p.levelOf(k))
	case k.Parent == nil:
		return !p.isFirst
	}
	return p.builds[k.index]
}

// Next implements [records.Reader].
func (p *parser) Next() (records.Record, error) {
	for len(p.ready) == 0 {
		if err := p.step(); err != nil {
			return records.Record{}, err
		}
	}
	r := p.ready[0]
	p.ready = p.ready[:copy(p.ready, p.ready[1:])]
	return r, nil
}

// MayBeCut implements [records.File.MayBeCut].
func (p *parser) MayBeCut(string) bool { return p.mayBeCut }

// step processes one line, or the end of the file.
func (p *parser) step() error {
	if p.isEnded {
		return io.EOF
	}
	number, text, err := p.lines.next()
	if p.isEnded = err == io.EOF; err != nil && !p.isEnded { //nolint:errorlint // a wrapped one is a failure
		return err
	}
	p.number = max(number, p.number)
	if p.open == nil {
		err = p.enter(p.File, "", nil)
	}
	if p.isEnded {
		err = p.end()
	} else if err == nil {
		err = p.add(text)
	}
	if _, hasLine := errors.AsType[lineError](err); err == nil || hasLine {
		return err
	}
	return lineError{p.number, err}
}

func (p *parser) end() error {
	const advice = "so it is incomplete; ask its sender for a new one"
	if p.lacking != nil && !p.IsPartial {
		return fmt.Errorf("the file ends before the number %s, %s", fault.Quote(p.lacking.Name), advice)
	}
	if err := p.closeTo(0); err != nil || p.IsPartial || p.BlockSize == 0 {
		return err
	}
	if p.lineCount%p.BlockSize != 0 || p.isPaddingCut {
		return fmt.Errorf("the file ends inside a block of %d lines, %s, or remove pad_to if the sender does not fill the last block", p.BlockSize, advice)
	}
	return nil
}

type lineError struct {
	line int
	error
}

func (e lineError) Error() string { return fmt.Sprintf("line %d: %v", e.line, e.error) }

func (p *parser) add(text string) error {
	k, err := p.kindOf(text)
	if err != nil {
		return err
	}
	cells, isWhole, err := p.lines.cut(k, p.isFirst && k.IsWithin(p.record))
	if err == nil {
		err = p.closeTo(k.Depth)
	}
	if err != nil {
		return err
	}
	p.lineCount++
	p.lacking, p.isPaddingCut = nil, k.PadTo > 0 && k.endsFilled() && !isWhole
	if k.Once {
		p.open[k.Depth-1].passed, p.lacking = k.place+1, k.numberAfter(utf8.RuneCountInString(text))
	}
	p.mayBeCut = !isWhole && !k.Once && k.IsWithin(p.record)
	if err := p.enter(k, strings.TrimRight(text, " "), cells); err != nil || len(k.Children) > 0 {
		return err
	}
	return p.closeTo(k.Depth)
}

// enter opens a line or the file.
func (p *parser) enter(k *Kind, text string, cells []string) error {
	p.open = append(p.open, node{progress: progress{kind: k, line: p.number}})
	n := &p.open[k.Depth]
	if p.needsObject(k) {
		n.object, n.values = k.shape.Blank()
		for i, child := range k.Children {
			if !child.Once && (k.IsWithin(p.record) || !p.record.IsWithin(child)) {
				n.values[k.shape.Place(k.named+i)] = []any{}
			}
		}
	}
	if k == p.record {
		p.current, p.texts, p.size = records.Record{Line: p.number}, p.texts[:0], 0
	}
	isInRecord := k.IsWithin(p.record)
	if isInRecord && k.Parent != nil {
		if p.size += len(text) + 1; p.size > p.limit {
			return lineError{p.current.Line, fmt.Errorf("the record is larger than the limit of %d bytes; select lines inside it with file.record", p.limit)}
		}
		p.texts = append(p.texts, text)
	}
	if p.isFirst {
		p.tally.enter(k, cells)
	}
	if err := p.readColumns(n, cells, isInRecord); err != nil || p.isFirst || !p.encloses(k) {
		return err
	}
	return p.enclose(n, text)
}

// enclose prepares what the records within a line get of it.
func (p *parser) enclose(n *node, text string) (err error) {
	depth, fields, outer := n.kind.Depth, n.object, &node{}
	if depth > 0 {
		outer = &p.open[depth-1]
		n.around = outer.around + text + "\n"
	}
	if p.retains[depth] && len(p.retained[depth]) > 0 {
		fields, p.retained[depth] = p.retained[depth][0], p.retained[depth][1:]
	}
	n.parent, err = p.Parent.Of(p.levelOf(n.kind), fields, outer.parent)
	return err
}

// closeTo closes the open lines from a depth.
func (p *parser) closeTo(depth int) error {
	for len(p.open) > depth {
		n := &p.open[len(p.open)-1]
		endsSample := p.IsPartial && p.isEnded
		if p.isFirst && !endsSample {
			if err := cmp.Or(n.requireComplete(), p.verifyTotals(n)); err != nil {
				return err
			}
		}
		if err := p.deliver(n); err != nil {
			return err
		}
		p.open = p.open[:len(p.open)-1]
	}
	return nil
}

// deliver passes a complete line on.
func (p *parser) deliver(n *node) error {
	k := n.kind
	switch {
	case n.object == nil:
	case k == p.record:
		p.finishRecord(n)
	case p.encloses(k) && p.isFirst:
		fields, err := p.Parent.Of(p.levelOf(k), n.object, nil)
		if p.retainedSize += value.Size(fields, maxRetained); p.retainedSize > maxRetained {
			err = fmt.Errorf("the lines that are used in $parent exceed the limit of %d MiB; select a line further out with file.record", maxRetained>>20)
		}
		p.retained[k.Depth] = append(p.retained[k.Depth], fields)
		return err
	case !p.encloses(k):
		member := &p.open[k.Depth-1].values[k.Parent.shape.Place(k.Parent.named+k.place)]
		if k.Once {
			*member = n.object
		} else {
			*member = append(value.AsList(*member), n.object)
		}
	}
	return nil
}

func (p *parser) finishRecord(n *node) {
	r, outer := p.current, &node{}
	if n.kind.Parent != nil {
		outer = &p.open[n.kind.Depth-1]
	}
	r.Raw = strings.Join(p.texts, "\n")
	r.Value, r.Identity = parent.Attach(n.object, outer.parent), outer.around+r.Raw
	p.ready = append(p.ready, r)
}
