// Package query reads the rows of a SQL statement, and commits what that writes only after they were delivered.
package query

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/prefetch"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Options are the settings of a query source.
type Options struct {
	Connection string                           `json:"connection"`
	SQL        string                           `json:"sql"`
	Params     pipeline.MetaFunc[*value.Object] `json:"-"` // optional
	Notations  []notation.Column                `json:"notations,omitzero"`
	// Numbers are the columns that are read with a decimal comma. The numeric ones arrive as numbers, to which it does
	// not apply.
	Numbers []string `json:"numbers,omitzero"`
}

// New returns the source that reads the rows of a SQL query.
func New(options Options) pipeline.Source {
	read := func(run *pipeline.Run, _ any) (batches pipeline.Batches, err error) {
		var params *value.Object
		if options.Params != nil {
			if params, err = options.Params(run, run.Meta); err != nil {
				return nil, err
			}
		}
		rows := run.Executor(options.Connection).Select(options.SQL, params, pipeline.SelectOptions{Numbers: options.Numbers})
		return prefetch.Read(run, rows, options.Notations)
	}
	return pipeline.Source{Read: read, Query: &pipeline.Statement{Connection: options.Connection, SQL: options.SQL}}
}
