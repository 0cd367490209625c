package pipeline

import "slices"

// Connection returns that of a table, or "" for any other target.
func (t *Target) Connection() string {
	if t.Writer.Table == nil {
		return ""
	}
	return t.Writer.Table.Connection
}

// Mirroring returns nil unless the target mirrors its table.
func (t *Target) Mirroring() *Mirroring {
	if t.Writer.Table == nil {
		return nil
	}
	return t.Writer.Table.Mirroring
}

// HasKey reports whether a result overwrites an earlier one with its key, in a table or in a resource.
func (t *Target) HasKey() bool {
	w := &t.Writer
	return w.Table != nil && w.Table.KeyOf != nil || w.Request != nil && w.Request.Resource != nil
}

// MayOverwrite is like HasKey, but includes a target whose results can also be events.
func (t *Target) MayOverwrite() bool { return t.HasKey() || t.Resource() != nil }

// Resource returns what the target's requests may overwrite, or nil.
func (t *Target) Resource() *Resource {
	switch w := t.Writer.Request; {
	case w == nil:
		return nil
	case w.Resource == nil && w.Batch != nil:
		return w.Batch.Resource
	default:
		return w.Resource
	}
}

// ChangedAt returns the index of the step changed, or -1.
func (in *Integration) ChangedAt() int {
	return slices.IndexFunc(in.Steps, func(s Step) bool { return s.Changed != nil })
}

// GroupAt returns the index of the step group, or -1.
func (in *Integration) GroupAt() int {
	return slices.IndexFunc(in.Steps, func(s Step) bool { return s.Group != nil })
}

// AnyTarget reports whether a test holds for a target.
func (in *Integration) AnyTarget(test func(*Target) bool) bool {
	for i := range in.Targets {
		if test(&in.Targets[i]) {
			return true
		}
	}
	return false
}

// MayMark reports whether a target is a table that can mark the rows of the job's query. Only a run knows of those on
// other connections; it may be nil.
func (in *Integration) MayMark(t *Target, run *Run) bool {
	connection, query := t.Connection(), in.Source.Query
	if connection == "" {
		return false
	}
	return query != nil && connection == query.Connection || run != nil && slices.Contains(run.MarkingConnections, connection)
}

// Queue returns the service that delivers the target's queue, or "".
func (t *Target) Queue() string {
	if t.Writer.Intent == nil {
		return ""
	}
	return t.Writer.Intent.Queue
}
