package odb

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	recordTooShort    = message.Template{Code: "record_too_short", Text: "is {length}, but the column {name} ends at position {end}"}
	reportWithKeep    = message.Template{Code: "report_with_keep", Text: "cannot be reject with file.after=keep, because the report is written to the folder"}
	reportInPlace     = message.Template{Code: "report_in_place", Text: "cannot be reject with file.in_place, because the report is written to the folder"}
	fixedNeedsFile    = message.Template{Code: "fixed_needs_file", Text: "can be fixed only on a file channel"}
	fixedNeedsColumns = message.Template{Code: "fixed_needs_columns", Text: "is required with body=fixed, for example sku:1-8,name:9-38"}
	batchBody         = message.Template{
		Code: "batch_body",
		Text: "cannot be used with body={value}; use auto, csv, json, jsonl, xml, xlsx, fixed, lines, hl7, edifact or x12",
	}
)

// FileRules say which files a channel takes from its connection, and what becomes of them.
type FileRules struct {
	Pattern string   `json:"pattern" title:"File name pattern" help:"Which files to pick up, ignoring case: * matches any characters, ? matches one, and [a-c] matches one in the range. Separate several patterns with commas, or write *.{csv,xml}. Hidden, temporary and lock files are always ignored." default:"*" example:"ORD*.csv" class:"portable"`
	Settle  Duration `json:"settle" title:"Settle time" help:"A file is picked up once its size and modification time have not changed for this long, so the writer must not pause for longer. Use 0s if the sender writes to a temporary name and renames the finished file." default:"10s" class:"portable"`
	Every   Duration `json:"every" title:"Poll interval" help:"How often the folder is scanned." default:"5s" advanced:"true" class:"portable"`
	Charset string   `json:"charset" title:"Character set" help:"Encoding of files that do not declare their own. Defaults to UTF-8." example:"windows-1252" advanced:"true" class:"portable"`
	After   string   `json:"after" title:"After processing" help:"What happens to a file after the service has processed it. move: move it to a dated subfolder of the done folder; delete: delete it; keep: leave it and change nothing in the folder. With keep, one node polls, and the ODB records which files were processed or have failed." enum:"move,delete,keep" default:"move" class:"portable"`
	Empty   string   `json:"empty" title:"Empty files" help:"trigger: the service is called without content, unless its input schema rejects that; fail: the file moves to the failed folder." enum:"trigger,fail" default:"trigger" advanced:"true" class:"portable"`

	DoneFile string `json:"done_file" title:"Marker file" help:"Pick up a file only when this marker file exists next to it. {name} stands for the file's name, and {stem} for its name without the extension. The marker is deleted afterwards, unless after is keep." example:"{name}.done" advanced:"true" class:"portable"`

	Subfolders int `json:"subfolders,omitempty" title:"Subfolder levels" help:"How many levels of subfolders are read too; 0 reads only the folder itself. Links, hidden folders and the channel's own folders (done, failed, work, discarded, rejected, progress) are never read. The name of such a file includes its folder." min:"0" max:"20" example:"5" advanced:"true" class:"portable"`

	OldestFirst bool `json:"oldest_first" title:"Oldest file first" help:"Process waiting files by modification time and then by name, so that older data cannot overwrite newer data. Unless max_in_flight is above 1, one node at a time then polls a shared folder. Turn it off if the names carry the order." default:"true" was:"false" advanced:"true" class:"portable"`

	InPlace bool `json:"in_place" title:"Process in place" help:"For servers that permit only downloading and deleting. Requires after=delete. The channel creates no folders and renames nothing: one node polls, failed files stay where they are, and the ODB records failures and progress." advanced:"true" class:"portable"`

	Batch      int    `json:"batch" title:"Batch size" help:"Stream each file to the service as lists of at most this many records, also from gzip or zip. max_body then limits one batch. 0 passes the whole file in one call." min:"0" max:"100000" example:"1000" class:"portable"`
	BadRecords string `json:"bad_records" title:"Bad records" help:"What happens to a record of a batch that cannot be read or does not match the service's input schema. fail: the file fails; reject: the record is written to a CSV file in the rejected folder and the others are processed." enum:"fail,reject" default:"fail" advanced:"true" class:"portable"`
	MaxSize    Size   `json:"max_size" title:"Max file size" help:"Largest file that is streamed in batches or passed as a blob. It applies before and after decompression." default:"10GiB" advanced:"true" class:"portable"`
	Entries    string `json:"entries" title:"Zip entries" help:"Pattern of the files that are streamed from a zip archive. By default, all are." example:"*.csv" advanced:"true" class:"portable"`
	Record     string `json:"record" title:"Record" help:"Where the records of a batch are: the name of the repeated XML element, or the key of the JSON array. Separate nested names with /. By default, the children of the root element, or the top-level array." example:"items/item" advanced:"true" class:"portable"`
	Sheet      string `json:"sheet" title:"Sheet" help:"Name of the sheet to read from an xlsx workbook. By default, the first visible sheet." advanced:"true" class:"portable"`
	Columns    string `json:"columns" title:"Fixed-width columns" help:"Fields of a line with body=fixed, separated by commas: NAME:FROM-TO with character positions from 1, or NAME:WIDTH for a field that follows the previous one." example:"sku:1-8,name:30,price:10" show:"body=fixed" class:"portable"`

	BytePositions bool `json:"byte_positions,omitempty" title:"Count bytes" help:"file.columns and file.record_length count the bytes of the file instead of characters. Set it if the sender pads fields by bytes, as printf does." show:"body=fixed" class:"portable"`
	RecordLength  int  `json:"record_length,omitempty" title:"Record length" help:"Length of each record with body=fixed, for files without line ends, such as mainframe exports. 0 reads one record per line." min:"0" max:"1048576" example:"80" show:"body=fixed" class:"portable"`
	MinRecords    int  `json:"min_records,omitempty" title:"Minimum records" help:"With file.batch, a file with fewer records fails, and no batch is marked as the last. Set it to 1 or more if an empty result means that the export failed." min:"0" max:"1000000000" example:"1" advanced:"true" class:"portable"`
	Parallel      int  `json:"parallel,omitempty" title:"Parallel batches" help:"With file.batch, how many batches of one file may run at the same time. Set it only if their order does not matter. The last batch starts after all others have succeeded. 0 and 1 run one batch at a time." min:"0" max:"64" example:"2" advanced:"true" class:"portable"`
}

// Validate implements [Spec].
func (r *FileRules) Validate() Faults {
	var f Faults
	if _, err := path.Match(r.Pattern, ""); err != nil || r.Pattern == "" || strings.Contains(r.Pattern, "/") {
		f.Report("/pattern", invalid.Syntax.New("subject", "a file name pattern", "example", "*.csv").Extended(", got %q", r.Pattern))
	}
	if r.Every == 0 {
		f.Report("/every", invalid.Positive.New())
	}
	if strings.ContainsAny(r.Charset, "; \"\t") {
		f.Report("/charset", invalid.Syntax.New("subject", "a character set", "example", "windows-1252").Extended(", got %q", r.Charset))
	}
	if _, err := path.Match(r.Entries, ""); err != nil {
		f.Report("/entries", invalid.Syntax.New("subject", "a file name pattern", "example", "*.csv").Extended(", got %q", r.Entries))
	}
	columns, err := ParseColumns(r.Columns)
	if err != nil {
		f.Report("/columns", message.Of(err))
	}
	if i := slices.IndexFunc(columns, func(c Column) bool { return c.To > r.RecordLength }); i >= 0 && r.RecordLength > 0 {
		f.Report("/record_length", recordTooShort.New("length", strconv.Itoa(r.RecordLength), "name", fmt.Sprintf("%.60q", columns[i].Name), "end", strconv.Itoa(columns[i].To)))
	}
	if rest := strings.NewReplacer("{name}", "", "{stem}", "").Replace(r.DoneFile); r.DoneFile != "" &&
		(len(r.DoneFile)-len(rest) != len("{name}") || rest == "" || strings.ContainsAny(rest, "/\\{}\x00\r\n")) {
		f.Add("/done_file", "must be a file name with one {name} or {stem}, such as {name}.done, got %q", r.DoneFile)
	}
	if r.After == "keep" && r.BadRecords == "reject" {
		f.Report("/bad_records", reportWithKeep.New())
	}
	if r.InPlace && r.After != "delete" {
		f.Report("/in_place", invalid.Requires.New("other", "file.after=delete"))
	}
	if r.InPlace && r.BadRecords == "reject" {
		f.Report("/bad_records", reportInPlace.New())
	}
	needsBatch := func(field string, set bool) {
		if set && r.Batch == 0 {
			f.Report(field, invalid.Requires.New("other", "file.batch").Extended("; set it, for example to 1000"))
		}
	}
	needsBatch("/bad_records", r.BadRecords == "reject")
	needsBatch("/entries", r.Entries != "")
	needsBatch("/record", r.Record != "")
	needsBatch("/min_records", r.MinRecords > 0)
	needsBatch("/parallel", r.Parallel > 1)
	return f
}

// validateRecords checks the file settings that depend on the body format.
func (s *ChannelSpec) validateRecords(f *Faults) {
	switch {
	case s.Body == "fixed" && s.Transport == TransportHTTP:
		f.Report("/body", fixedNeedsFile.New())
	case s.Body == "fixed" && strings.Trim(s.File.Columns, ", \n") == "":
		f.Report("/file/columns", fixedNeedsColumns.New())
	case s.Body != "fixed" && s.File.Columns != "":
		f.Report("/file/columns", invalid.Requires.New("other", "body=fixed"))
	case s.Body != "fixed" && s.File.RecordLength > 0:
		f.Report("/file/record_length", invalid.Requires.New("other", "body=fixed"))
	case s.Body != "fixed" && s.File.BytePositions:
		f.Report("/file/byte_positions", invalid.Requires.New("other", "body=fixed"))
	}
	if s.File.Batch > 0 && !slices.Contains([]string{"auto", "csv", "json", "jsonl", "xml", "xlsx", "fixed", "lines", "hl7", "edifact", "x12"}, s.Body) {
		f.Report("/file/batch", batchBody.New("value", s.Body))
	}
}
