package group

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// maxRetained is the number of members that a large group retains, for its business keys.
const maxRetained = 1000

const rowsField = "$rows"

var sourceShape = value.NewShape(rowsField)

// openGroup is a group whose members are being read.
type openGroup struct {
	item    *pipeline.Item
	large   bool
	sources []any // of the members, unless it is large
	totals  []total
	fill    []headerValue
	rows    *service.BlobWriter // of a large group that is streamed
}

// nextBatch reads further members, and returns the groups that they complete.
func (g *Grouping) nextBatch() (complete []*pipeline.Item, err error) {
	parts, err := g.reader.read()
	if err != nil {
		return nil, err
	}
	for i := range parts {
		p := &parts[i]
		if err := g.extend(p); err != nil {
			return nil, err
		}
		if p.id == "" {
			continue
		}
		item, err := g.finish(p.id)
		if err != nil {
			return nil, err
		}
		complete = append(complete, item)
	}
	return complete, nil
}

// extend adds a part to the open group, or starts one with it.
func (g *Grouping) extend(p *part) (err error) {
	if g.open == nil {
		first := &p.members[0]
		item := &pipeline.Item{Line: first.line, File: g.files[first.file], Members: make([]any, 0, len(p.members))}
		g.open = &openGroup{item: item, large: first.large, totals: make([]total, len(g.step.Totals))}
	}
	group := g.open
	group.addMembers(p.members)
	group.fill = append(group.fill, p.fill...)
	if group.item.Problem == nil {
		if group.item.Problem, err = g.check(p); err != nil {
			return err
		}
	}
	if group.large && g.step.Streamed {
		return group.writeRows(g.run.Blobs, p.members)
	}
	return nil
}

func (o *openGroup) addMembers(members []member) {
	item := o.item
	item.Count += len(members)
	for i := range members {
		m := &members[i]
		if !o.large || len(item.Members) < maxRetained {
			item.Members = append(item.Members, m.record)
		}
		if o.large { // if it is invalid, it fails the run
			continue
		}
		o.sources = append(o.sources, m.source)
		if m.claim != nil {
			item.Claims = append(item.Claims, value.AsInt(m.claim))
		}
	}
}

func (o *openGroup) writeRows(blobs *service.Blobs, members []member) (err error) {
	if o.rows == nil {
		if o.rows, err = blobs.Create("", ""); err != nil {
			return err
		}
	}
	records := make([]any, len(members))
	for i := range members {
		records[i] = members[i].record
	}
	return output.WriteRows(o.rows, records)
}

// check adds the members of a part to the totals of the open group, and returns their first problem.
func (g *Grouping) check(p *part) (*store.Problem, error) {
	for i := range p.members {
		m := &p.members[i]
		if m.problem != nil {
			return m.problem, nil
		}
		if err := g.addToTotals(m); err != nil {
			return g.run.ProblemOf(err, g.stage, m.line)
		}
	}
	if p.conflict != nil {
		return g.run.Describe(p.conflict.reason, g.stage, p.conflict.line), nil
	}
	return nil, nil
}

// finish returns the open group. Its record is that of its first member, with the fields of the whole group.
func (g *Grouping) finish(id string) (*pipeline.Item, error) {
	group, item := g.open, g.open.item
	g.open = nil
	record := value.AsObject(item.Members[0])
	if record == nil {
		record = value.Of()
	}
	if g.step.Rows {
		record = record.With(rowsField, item.Members)
	}
	for i := range g.step.Totals {
		spec := &g.step.Totals[i]
		record = record.With(spec.Field, group.totals[i].result(spec.Op))
	}
	for _, lacking := range group.fill {
		record = withValue(record, lacking.path, lacking.value)
	}
	if group.rows != nil {
		blob, err := group.rows.Finish()
		if err != nil {
			return nil, err
		}
		record = record.With(rowsField, value.OfBlob(blob))
	}
	item.ID, item.Record = id, record
	if !group.large {
		item.Source = sourceShape.New([]any{group.sources})
	}
	return item, nil
}
