package trialapi

import (
	"encoding/json"

	"signalbox.internal/node/api"
)

// SampleRequest asks for a sample to be read as a channel would read it.
type SampleRequest struct {
	Channel json.RawMessage `json:"channel" jsonschema:"spec of a channel, which need not exist; body must be csv, xlsx, json or xml"`
	Name    string          `json:"name,omitempty" jsonschema:"file name of the sample"`
	Sample  []byte          `json:"sample" jsonschema:"at most 2 MiB"`
	Package *api.Package    `json:"package,omitempty" jsonschema:"undeployed code with the channel's service, which is called once; it can read dictionaries and variables, but cannot use connections, topics or shared state"`
}

// SampleResult is the result of a [SampleRequest].
type SampleResult struct {
	Output  string           `json:"output,omitempty" jsonschema:"JSON text: the service's output, or without a package the input that a service would receive; absent after an error"`
	Rejects []RejectedRecord `json:"rejects" jsonschema:"with file.batch, the records that cannot be read or do not match the service's input schema"`
	More    bool             `json:"more,omitempty" jsonschema:"with file.batch, only the first 1,000 records were read"`
	Error   string           `json:"error,omitempty" jsonschema:"why the whole sample cannot be read, or why the service failed"`
}

// RejectedRecord is a record of a sample that cannot be read or does not match the input schema.
type RejectedRecord struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Field  string `json:"field,omitempty" jsonschema:"the first invalid field"`
	Error  string `json:"error"`
	Record string `json:"record,omitempty" jsonschema:"as written; truncated if it is very long"`
}

// SQLTable identifies a table.
type SQLTable struct {
	Schema string `json:"schema,omitempty" jsonschema:"only in PostgreSQL"`
	Name   string `json:"name"`
}

// SQLTables lists the tables of a database.
type SQLTables struct {
	Items []SQLTable `json:"items"`
	More  bool       `json:"more,omitempty" jsonschema:"the database has more tables than the 2,000 that are listed"`
}

// SQLColumn is a column that a statement can write.
type SQLColumn struct {
	Name    string `json:"name"`
	Type    string `json:"type" jsonschema:"as the database declares it, such as numeric(12,2)"`
	NotNull bool   `json:"not_null"`
	Default bool   `json:"default" jsonschema:"the database supplies a value if an insert omits the column"`
}

// SQLColumns describes a table.
type SQLColumns struct {
	Columns []SQLColumn `json:"columns" jsonschema:"without generated columns"`
	Keys    [][]string  `json:"keys" jsonschema:"the columns of each unique key that an upsert can use; the primary key is first"`
}
