package reader

// Settings say how content is split into records. They are those of source in integration.yaml.
type Settings struct {
	Format    string   `json:"format,omitzero"`
	Records   []string `json:"records,omitzero"` // the names that lead to the list of records
	Delimiter string   `json:"delimiter,omitzero"`
	Quote     string   `json:"quote,omitzero"`
	Charset   string   `json:"charset,omitzero"`
	Sheet     string   `json:"sheet,omitzero"`
	Decimal   string   `json:"decimal,omitzero"`

	Entries      string `json:"entries,omitzero"` // selects the files of a zip archive
	EntryCharset string `json:"entryCharset,omitzero"`
	// UsesFileName means that the name of a file reaches a step or a target, so that of a zip entry must be certain.
	UsesFileName bool `json:"usesFileName,omitzero"`

	Columns       string `json:"columns,omitzero"` // of fixed-width text
	BytePositions bool   `json:"bytePositions,omitzero"`
	RecordLength  int    `json:"recordLength,omitzero"`

	// ExactHL7 means that HL7 messages have their layout, so that they can be forwarded byte for byte.
	ExactHL7 bool `json:"exactHl7,omitzero"`

	NoHeader bool `json:"noHeader,omitzero"`
	Skip     int  `json:"skip,omitzero"`
	SkipLast int  `json:"skipLast,omitzero"`
	// Footer is the text with which the first line below the table starts. If it is empty, package footer decides.
	Footer string `json:"footer,omitzero"`
}
