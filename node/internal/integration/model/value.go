package model

// Value has one of From, Constant, Null, Template, Op and Expression.
type Value struct {
	From       string  `json:"from,omitempty"`     // a path
	Constant   string  `json:"constant,omitempty"` // numbers and dates in plain notation
	Null       bool    `json:"null,omitempty"`     // the constant null, which deletes; in YAML, {constant: null}
	Template   string  `json:"template,omitempty"` // text with {PATH} or {PATH|DATE PATTERN}; {{ and }} are braces
	Op         string  `json:"op,omitempty"`       // a function of Args
	Args       []Value `json:"args,omitempty"`
	Expression string  `json:"expression,omitempty"` // TypeScript, with record, item and meta

	If         *Condition  `json:"if,omitempty"`   // for the Op if, which selects the first or the second argument
	Each       string      `json:"each,omitempty"` // for the Op join, the path of a list; its texts are repeated for each element
	Dictionary *Dictionary `json:"dictionary,omitempty"`
	Default    string      `json:"default,omitempty"` // replaces an empty value; in plain notation
	Read       string      `json:"read,omitempty"`    // decimal mark or date pattern, instead of the source's
}

// Dictionary translates a code.
type Dictionary struct {
	Name string `json:"name"`
	From string `json:"from"`
	To   string `json:"to"`
}

// Condition has one of All, Any, Expression and Field.
type Condition struct {
	All        []Condition `json:"all,omitempty"`
	Any        []Condition `json:"any,omitempty"`
	Expression string      `json:"expression,omitempty"`

	Field string `json:"field,omitempty"` // a path
	// Is names the comparison: equal, not_equal, less, at_most, greater, at_least, contains, not_contains,
	// starts_with, ends_with, matches, not_matches, one_of, empty or not_empty.
	Is     string   `json:"is,omitempty"`
	Value  string   `json:"value,omitempty"`
	Values []string `json:"values,omitempty"` // for one_of
	Other  string   `json:"other,omitempty"`  // a path, instead of Value
	Type   string   `json:"type,omitempty"`   // default: the field's

	IgnoreCase bool `json:"ignore_case,omitempty"` // of text
}

// Field is a value that a target accepts. It is mapped if Value is set.
type Field struct {
	To    string `json:"to"` // a path in the result; in a request, below params, query, headers or json
	Value *Value `json:"value,omitempty"`

	Type     string `json:"type,omitempty"`     // text (the default), integer, decimal, date, time, datetime, boolean or json
	Declared string `json:"declared,omitempty"` // the target's name for the type, from which its limits follow
	Guessed  bool   `json:"guessed,omitempty"`  // Type is from the sample, so a value whose text it would change is invalid
	Quoted   bool   `json:"quoted,omitempty"`   // the target stores text
	Required bool   `json:"required,omitempty"` // an empty value is invalid
	Needed   bool   `json:"needed,omitempty"`   // the target has no default, so the field must be mapped
	Retain   bool   `json:"retain,omitempty"`   // an empty value, or a JSON or SQL null, leaves the stored one unchanged
	Exact    bool   `json:"exact,omitempty"`    // text is not trimmed, and empty text is a value
	Clear    bool   `json:"clear,omitempty"`    // empties a field of an HL7 message; it excludes Value

	// AddColumn lets a run add the field's column to an existing table; see [SQL.Adds].
	AddColumn bool `json:"add_column,omitempty"`

	// OnEmpty is what a document gets for empty text: omit (the default), null or text.
	OnEmpty string `json:"on_empty,omitempty"`

	MaxLength int    `json:"max_length,omitempty"`
	Scale     *int   `json:"scale,omitempty"`
	Round     *int   `json:"round,omitempty"`
	Write     string `json:"write,omitempty"` // decimal mark or date pattern, if Quoted

	CellFormat string `json:"cell_format,omitempty"` // the number format of a workbook's column, such as #,##0.00

	Groups          []int `json:"groups,omitempty"` // the optional elements around it, each as the length of its path
	RequiredInGroup bool  `json:"required_in_group,omitempty"`
}
