package model

import "slices"

// Target has one of SQL, Statement, HTTP, SOAP, File, Mail, Publish, HL7 and Reply.
type Target struct {
	Name       string     `json:"name"`                  // unique in the integration
	Connection string     `json:"connection,omitempty"`  // empty for a topic or a reply
	When       *Condition `json:"when,omitempty"`        // applies to each result
	Otherwise  bool       `json:"otherwise,omitempty"`   // receives the records that no earlier target with When received
	Each       string     `json:"each,omitempty"`        // path of the list whose elements each produce a result
	AllowEmpty bool       `json:"allow_empty,omitempty"` // a record in which that list is empty is valid
	Zone       string     `json:"zone,omitempty"`        // of times that are stored without an offset; default: the source's

	SQL     *SQL     `json:"sql,omitempty"`
	HTTP    *HTTP    `json:"http,omitempty"`
	SOAP    *SOAP    `json:"soap,omitempty"`
	File    *Output  `json:"file,omitempty"`
	Mail    *Mail    `json:"mail,omitempty"`
	Publish *Publish `json:"publish,omitempty"`
	HL7     *HL7     `json:"hl7,omitempty"`
	Reply   *Reply   `json:"reply,omitempty"`

	Statement *Statement `json:"statement,omitempty"`

	// Queue stores the results in a queue of the target's own, which delivers them in order. If it is absent, the target
	// has none, and the editor may propose one.
	Queue        *bool          `json:"queue,omitempty"`
	OnReject     string         `json:"on_reject,omitempty"`     // of a queue: continue (the default) or stop
	QueueName    string         `json:"queue_name,omitempty"`    // default: Name; a renamed target retains its queue with it
	QueueChannel map[string]any `json:"queue_channel,omitempty"` // the queue's channel, without the settings that are generated

	Example   string  `json:"example,omitempty"`   // a JSON or XML document or a header line, from which the editor derives Fields; for HL7, the starting message
	Unchanged bool    `json:"unchanged,omitempty"` // the result is the record itself, or the bytes of the format bytes
	Fields    []Field `json:"fields,omitempty"`

	// These apply to HTTP and SOAP, and the first two to the row that a statement returns.
	Response        string     `json:"response,omitempty"`         // later targets read the response as $NAME; with Each, in each element
	ResponseExample string     `json:"response_example,omitempty"` // a JSON or XML document that stands for the response in a preview
	SuccessWhen     *Condition `json:"success_when,omitempty"`     // on the fields of the response; any other response rejects the record

	// These apply to HTTP.
	Parallel int      `json:"parallel,omitempty"` // the most requests at a time; default 1
	OrderBy  []string `json:"order_by,omitempty"` // paths; the results with equal values there are sent in order
}

// SQL writes rows. Adjacent targets with the same connection share a transaction.
type SQL struct {
	Driver string `json:"driver"`
	Schema string `json:"schema,omitempty"`
	Table  string `json:"table"`
	// Mode is insert, upsert, update, or replace, which replaces all rows that have the record's Key with those of Each.
	// The mode mirror is an upsert that also removes the rows that a complete input lacks.
	Mode   string   `json:"mode"`
	Key    []string `json:"key,omitempty"`
	Create bool     `json:"create,omitempty"` // creates the table if it does not exist

	// OnEmpty is what empty text does in an upsert or update: retain the stored value, or erase it. Without it, empty
	// text retains, and null erases. With retain, a JSON or SQL null retains too.
	OnEmpty string `json:"on_empty,omitempty"`
	// MaxRemoved is the percentage of its rows that a mirror removes without a confirmation; default 50.
	MaxRemoved *int `json:"max_removed,omitempty"`
	// Scope has values of columns, from constants and $meta. A mirror fills those, and removes only rows that have them.
	Scope map[string]Value `json:"scope,omitempty"`
}

// Adds reports whether a run adds a field's column if the table lacks it. Existing rows could have no value of a key.
func (s *SQL) Adds(f Field, column string) bool {
	return f.AddColumn && s.Create && !slices.Contains(s.Key, column)
}

// HTTP sends one request per result, or per batch of them.
type HTTP struct {
	Method    string `json:"method"`
	Path      string `json:"path,omitempty"`
	MediaType string `json:"media_type,omitempty"`
	Operation string `json:"operation,omitempty"` // its ID in an OpenAPI document

	// ErrorResponse is reject (the default) or accept. It applies to a 2xx response whose body reports an error.
	ErrorResponse string `json:"error_response,omitempty"`

	Batch *Batch `json:"batch,omitempty"`
}

// SOAP calls an operation once per result.
type SOAP struct {
	Operation     string `json:"operation"`
	ErrorResponse string `json:"error_response,omitempty"` // as in [HTTP]; a fault always fails
}

// Output is a file or an attachment.
type Output struct {
	Name      string `json:"name"`          // a template, as in [Value]
	Format    string `json:"format"`        // csv, xlsx, fixed, json, jsonl, xml, hl7 or bytes
	Per       string `json:"per,omitempty"` // run (the default), or record, which after a group step is a group
	Delimiter string `json:"delimiter,omitempty"`
	Charset   string `json:"charset,omitempty"`
	Sheet     string `json:"sheet,omitempty"`     // a template
	Root      string `json:"root,omitempty"`      // the XML element around the results
	IfExists  string `json:"if_exists,omitempty"` // with other content: fail (the default), replace or rename
	PGP       *PGP   `json:"pgp,omitempty"`

	Drop []string `json:"drop,omitempty"` // for the format hl7, as in [HL7]

	For     string `json:"for,omitempty"`      // of CSV: program (exact values) or spreadsheet (no formulas, and a byte order mark; the default of an attachment)
	Header  *bool  `json:"header,omitempty"`   // of CSV; default: true
	LineEnd string `json:"line_end,omitempty"` // of csv and fixed: lf or crlf; default: crlf for a spreadsheet, otherwise lf

	Layout []Line `json:"layout,omitempty"` // of fixed, csv and xlsx; each field is then LINE.COLUMN
}

// PGP names the keys for a file.
type PGP struct {
	Encrypt []string `json:"encrypt,omitempty"`
	Sign    string   `json:"sign,omitempty"`
	Armor   bool     `json:"armor,omitempty"`
}

// Mail sends one mail per attachment or table, or per result if it has neither. All texts are templates.
type Mail struct {
	To         []string `json:"to"`
	Cc         []string `json:"cc,omitempty"`
	Subject    string   `json:"subject"`
	Text       string   `json:"text,omitempty"`
	Attachment *Output  `json:"attachment,omitempty"`

	Table *MailTable `json:"table,omitempty"` // instead of Attachment
}

// MailTable shows the target's results below the text of a mail. Its columns are the target's fields.
type MailTable struct {
	Per    string `json:"per,omitempty"`    // as in [Output]
	Footer string `json:"footer,omitempty"` // a template for the text below the table
}

// Publish sends one JSON message per result.
type Publish struct {
	Broker   string `json:"broker"` // topic, amqp, kafka or mqtt
	Topic    string `json:"topic"`  // a template; for AMQP, the routing key
	Exchange string `json:"exchange,omitempty"`
	Key      string `json:"key,omitempty"` // a template
}
