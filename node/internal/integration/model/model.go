package model

// The model's file in a package, and its format.
const (
	File    = "integration.yaml"
	Version = 1
)

// Model describes one integration. Its package, and its channel or job, have its name.
type Model struct {
	Version int      `json:"version"`
	Name    string   `json:"name"`
	Doc     string   `json:"doc,omitempty"`     // what it does, for the OpenAPI document and for MCP clients
	Service string   `json:"service,omitempty"` // default: NAME.run
	Source  Source   `json:"source"`
	Steps   []Step   `json:"steps,omitempty"`
	Targets []Target `json:"targets"` // a record reaches each only after the earlier ones have it

	// OnInvalid is reject, which lists an invalid record and continues, or fail. The default is fail for a job that writes
	// its query or request to a file or mail of the whole run, and otherwise reject.
	OnInvalid string            `json:"on_invalid,omitempty"`
	Keys      map[string]string `json:"keys,omitempty"`   // business keys: name to path
	Sample    string            `json:"sample,omitempty"` // a JSON array of records; stored only with the user's consent
}

// Source has either Channel or Job. A job reads Query or Request, or else its payload.
type Source struct {
	Channel map[string]any `json:"channel,omitempty"` // the channel's spec, without the settings that are generated
	Job     map[string]any `json:"job,omitempty"`     // likewise
	Query   *Query         `json:"query,omitempty"`
	Request *Request       `json:"request,omitempty"`

	Position *Position `json:"position,omitempty"` // of Query or Request

	// Format is csv, xlsx, json, jsonl, xml, fixed, lines, hl7, edifact, x12, form, text, or bytes for content that is not parsed.
	Format      string `json:"format,omitempty"`
	Attachments string `json:"attachments,omitempty"` // pattern of the mail attachments to read instead of the mail
	Records     string `json:"records,omitempty"`     // path of the list of records, such as orders.order[]; default: the message, or the elements of a JSON array
	Delimiter   string `json:"delimiter,omitempty"`
	Charset     string `json:"charset,omitempty"`
	Sheet       string `json:"sheet,omitempty"`
	Columns     string `json:"columns,omitempty"`   // of fixed-width text, as in file.columns
	Entries     string `json:"entries,omitempty"`   // pattern of the files to read in a zip archive; with bytes, each is a record
	NoHeader    bool   `json:"no_header,omitempty"` // the columns are named 1, 2 and so on
	Skip        int    `json:"skip,omitempty"`      // lines above the header
	SkipLast    int    `json:"skip_last,omitempty"` // lines below the table
	Footer      string `json:"footer,omitempty"`    // the text with which the first of those starts; it implies one line
	Decimal     string `json:"decimal,omitempty"`   // point or comma
	DateFormat  string `json:"date_format,omitempty"`
	Zone        string `json:"zone,omitempty"`     // of times without a UTC offset
	OnEmpty     string `json:"on_empty,omitempty"` // without records: skip (the default), write (files with only a header) or fail

	Quote         string `json:"quote,omitempty"`          // of CSV: one character, or none
	BytePositions bool   `json:"byte_positions,omitempty"` // Columns and RecordLength count bytes instead of characters
	RecordLength  int    `json:"record_length,omitempty"`  // of fixed-width text without line ends
	MinRecords    int    `json:"min_records,omitempty"`    // a file with fewer fails

	EntryCharset string `json:"entry_charset,omitempty"` // of the names in a zip archive that are not in Unicode

	Layout      []Line `json:"layout,omitempty"`       // the kinds of line in fixed or csv, or the loops of edifact and x12
	MessageType string `json:"message_type,omitempty"` // of edifact and x12, such as ORDERS or 850; a file with another one fails

	Fields []SourceField `json:"fields,omitempty"`

	AllParents bool `json:"-"` // a preview adds all of $parent, instead of the fields that are used
	QueryRows  bool `json:"-"` // a preview reads pasted rows instead of running the query
	Probe      bool `json:"-"` // a preview returns the request's response as it is, so that its format can be detected

	PastedQuery *Query `json:"-"` // the query for which those pasted rows stand
}

// SourceField is a value in the records.
type SourceField struct {
	Path     string `json:"path"`
	Type     string `json:"type,omitempty"`     // as in [Field]
	Optional bool   `json:"optional,omitempty"` // a record may lack it
	Read     string `json:"read,omitempty"`     // as in [Value], for each use of the field
	Doc      string `json:"doc,omitempty"`      // what it means, as in [Model]

	Term string `json:"-"` // the usual name of a value in EDI, such as quantity
}

// Query is a SQL query with named parameters.
type Query struct {
	Connection string           `json:"connection"`
	SQL        string           `json:"sql"`
	Params     map[string]Value `json:"params,omitempty"`
}

// Request is a GET request, or with Body a POST that only reads. A lookup's returns JSON, and a source's returns [Source.Format].
type Request struct {
	Connection string           `json:"connection"`
	Path       string           `json:"path,omitempty"`
	Params     map[string]Value `json:"params,omitempty"`  // the {names} in Path; the others are query parameters
	Body       []Field          `json:"body,omitempty"`    // of JSON
	Records    string           `json:"records,omitempty"` // path of the list in the response
	Paging     *Paging          `json:"paging,omitempty"`

	AllowPartial bool `json:"allow_partial,omitempty"` // the last response may announce further records, or report an error in addition to its records
}

// Paging describes how to request the next page.
type Paging struct {
	Style     string `json:"style"`           // page, offset, cursor, url or link (the Link header, or a list of links)
	Param     string `json:"param,omitempty"` // query parameter of the page, offset or cursor; with a body, a path in that, or ?NAME
	Start     *int   `json:"start,omitempty"`
	Next      string `json:"next,omitempty"` // path of the cursor or URL in the response
	SizeParam string `json:"size_param,omitempty"`
	Size      int    `json:"size,omitempty"`
	MaxPages  int    `json:"max_pages,omitempty"`
}

// Step has one of Filter, Check, Compute, Lookup, List, Group and Changed.
type Step struct {
	Name    string     `json:"name,omitempty"`              // Compute, Lookup and List add the field $NAME
	Each    string     `json:"each,omitempty" holds:"path"` // they add it to each element of this list instead of the record
	Filter  *Condition `json:"filter,omitempty"`
	Check   *Check     `json:"check,omitempty"`
	Compute *Value     `json:"compute,omitempty"`
	Lookup  *Lookup    `json:"lookup,omitempty"`
	List    *List      `json:"list,omitempty"`
	Group   *Group     `json:"group,omitempty"`
	Changed *Changed   `json:"changed,omitempty"`
}

// Lookup finds one row, or a list of rows, with Table, Query, Request or File.
type Lookup struct {
	Table     *LookupTable  `json:"table,omitempty"`
	Query     *Query        `json:"query,omitempty"`
	Request   *Request      `json:"request,omitempty"`
	File      *LookupFile   `json:"file,omitempty"`
	Fields    []SourceField `json:"fields,omitempty"`     // of the row
	OnMissing string        `json:"on_missing,omitempty"` // reject (the default), skip or empty
	OnSeveral string        `json:"on_several,omitempty"` // reject (the default), first, or all for a list, with which OnMissing defaults to empty
	Sort      []Sort        `json:"sort,omitempty"`       // of that list; default: by the key of a table, or as the rows arrive
	Unmatched string        `json:"unmatched,omitempty"`  // the rows of a file that no record matches: ignore (the default), or add them as records
}

// LookupTable selects the rows whose columns have the values in Match.
type LookupTable struct {
	Connection string           `json:"connection"`
	Driver     string           `json:"driver"`
	Schema     string           `json:"schema,omitempty"`
	Table      string           `json:"table"`
	Match      map[string]Value `json:"match"`
}

// Group combines the records of a run that have equal values. The result has the fields in which they agree, the
// list $rows, and $NAME for each total. A model has at most one.
type Group struct {
	By     []string `json:"by" holds:"path"` // without any, all records form one group; a preview accepts null, but not an empty list
	Totals []Total  `json:"totals,omitempty"`
}

// Total is a value of a whole group.
type Total struct {
	Name string `json:"name"`
	Op   string `json:"op"` // sum, count, min, max, or first for the first value that is not empty
	From string `json:"from,omitempty" holds:"path"`
}
