package integrationapi

import (
	"encoding/json"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
)

// Gallery has the starting points of a new integration.
type Gallery struct {
	Items   []Starter  `json:"items" jsonschema:"common jobs"`
	Sources []Starter  `json:"sources" jsonschema:"for each kind of source, a model with only that source"`
	Targets []Starter  `json:"targets" jsonschema:"for each kind of target, a model with only that target"`
	Ops     []model.Op `json:"ops" jsonschema:"the functions of computed values"`
}

// Starter is an incomplete model with the new definitions that it uses.
type Starter struct {
	ID          string          `json:"id"`
	Model       model.Model     `json:"model"`
	Definitions []NewDefinition `json:"definitions"`
}

// NewDefinition is a connection or credential that is created together with an integration.
type NewDefinition struct {
	Kind string         `json:"kind" jsonschema:"outgoing or security"`
	Name string         `json:"name"`
	Spec map[string]any `json:"spec"`
}

// Sample is example input. It has one of content, message, records and fetch.
type Sample struct {
	Name    string         `json:"name,omitempty" jsonschema:"file name"`
	Content []byte         `json:"content,omitempty" jsonschema:"a file or a message's body; at most 2 MiB"`
	Message string         `json:"message,omitempty" jsonschema:"ID of a rejected record, or of a message whose input is stored; requires the role that can read its content"`
	Records string         `json:"records,omitempty" jsonschema:"JSON text: an array of records that were already read"`
	Fetch   bool           `json:"fetch,omitempty" jsonschema:"run the source's query or request, or read the job's payload; a device channel gets example readings"`
	Meta    map[string]any `json:"meta,omitempty" jsonschema:"example metadata, such as topic"`
	Post    []string       `json:"post,omitempty" jsonschema:"the lookups with a body that a preview may send, each as its connection, a space and its path"`
	Files   []LookupSample `json:"files,omitempty" jsonschema:"read instead of the files of lookups"`
}

// LookupSample stands for the file of a lookup.
type LookupSample struct {
	Step    string `json:"step" jsonschema:"its name"`
	Content []byte `json:"content" jsonschema:"at most 2 MiB"`
}

// AnalyzeRequest asks for the source settings and fields of a sample.
type AnalyzeRequest struct {
	Model  model.Model       `json:"model"`
	Sample Sample            `json:"sample"`
	Detect bool              `json:"detect,omitempty" jsonschema:"also propose the format, character set, list of records and file pattern; set it for a new sample"`
	Rename map[string]string `json:"rename,omitempty" jsonschema:"new paths by old path; every use outside expressions is replaced, and appending [] marks an element as repeated"`

	Records *string `json:"records,omitempty" jsonschema:"a new value of source.records, to which all paths are adapted"`
	Layout  bool    `json:"layout,omitempty" jsonschema:"replace source.layout with a proposal"`
	Steps   bool    `json:"steps,omitempty" jsonschema:"insert the steps that an EDI or NACHA sample needs before the existing ones; set it only while no field is mapped manually"`
}

// Analysis is the result of an [AnalyzeRequest].
type Analysis struct {
	Model     model.Model       `json:"model" jsonschema:"with the proposed settings and the sample's fields"`
	Error     string            `json:"error,omitempty" jsonschema:"why the sample cannot be read with these settings; the fields are then unchanged"`
	Questions []model.Problem   `json:"questions" jsonschema:"settings that the sample does not decide"`
	Records   string            `json:"records,omitempty" jsonschema:"JSON text: the first 100 records, for sample.records or model.sample"`
	Lists     []string          `json:"lists" jsonschema:"the possible values of source.records"`
	Sheets    []string          `json:"sheets,omitempty" jsonschema:"of a workbook"`
	Added     []string          `json:"added" jsonschema:"paths that the request's model lacks, if it has any fields"`
	Removed   []string          `json:"removed" jsonschema:"expected paths that the sample lacks"`
	Renamed   map[string]string `json:"renamed,omitempty" jsonschema:"for a removed path, the added one that probably replaces it"`

	Lines []model.LineExample `json:"lines,omitempty" jsonschema:"for each entry of source.layout"`
}

// DescribeRequest asks for the fields of one target or lookup.
type DescribeRequest struct {
	Model       model.Model     `json:"model"`
	Target      *int            `json:"target,omitempty" jsonschema:"index of a target"`
	Step        *int            `json:"step,omitempty" jsonschema:"index of a lookup, instead of target"`
	Definitions []NewDefinition `json:"definitions,omitempty"`
	Document    string          `json:"document,omitempty" jsonschema:"OpenAPI or Swagger document of an HTTP target"`
	Sample      *Sample         `json:"sample,omitempty" jsonschema:"provides the parameters of a lookup's query or request"`
	Match       bool            `json:"match,omitempty" jsonschema:"also propose values for existing fields that are not mapped"`
	Chosen      []string        `json:"chosen,omitempty" jsonschema:"fields of the target whose value the user has just chosen; only their types are then proposed"`
}

// Description is the result of a [DescribeRequest].
type Description struct {
	Model          model.Model `json:"model" jsonschema:"with the fields, and the proposed key, mode and list; existing choices are retained"`
	Error          string      `json:"error,omitempty" jsonschema:"why the fields are unknown; they are then unchanged"`
	Keys           [][]string  `json:"keys,omitempty" jsonschema:"the table's unique keys"`
	Operations     []Operation `json:"operations,omitempty" jsonschema:"of the document or the WSDL"`
	URL            string      `json:"url,omitempty" jsonschema:"the document's server"`
	Authentication []string    `json:"authentication,omitempty" jsonschema:"how to configure each security scheme of the document"`
	Warnings       []string    `json:"warnings,omitempty"`

	Lines     []model.LineExample `json:"lines,omitempty" jsonschema:"of the target's example, for each entry of its layout"`
	Examples  map[string]string   `json:"examples,omitempty" jsonschema:"the value of each field of a layout in the target's example"`
	Questions []model.Problem     `json:"questions,omitempty" jsonschema:"the settings of a layout that its example cannot show"`
}

// Operation is an operation that a target can call.
type Operation struct {
	ID      string `json:"id"`
	Method  string `json:"method,omitempty"`
	Path    string `json:"path,omitempty"`
	Summary string `json:"summary,omitempty"`
}

// PreviewRequest asks what a model does with a sample. The model can be incomplete.
type PreviewRequest struct {
	Model  model.Model `json:"model"`
	Sample *Sample     `json:"sample,omitempty" jsonschema:"default: the model's sample, if it has one"`
}

// Preview is the result of a [PreviewRequest].
type Preview struct {
	Problems []model.Problem   `json:"problems"`
	Stages   []model.Stage     `json:"stages" jsonschema:"the fields that each step can use, followed by those that the targets can use"`
	Files    map[string]string `json:"files" jsonschema:"the generated package, without the parts that have errors"`
	Data     *PreviewData      `json:"data,omitempty" jsonschema:"absent without a sample, and after an error"`
	Error    string            `json:"error,omitempty" jsonschema:"why the sample fails as a whole"`

	Conditions map[string]model.Condition `json:"conditions,omitempty" jsonschema:"by the path of a field, what to set in a new condition on it: type if it is ordered, and ignore_case"`

	Terms map[string]string `json:"terms,omitempty" jsonschema:"for EDI, the usual name of a segment, a value, or VALUE=CODE"`
}

// PreviewData is the sample after each part of an integration.
type PreviewData struct {
	Counts    PreviewCounts      `json:"counts"`
	Source    PreviewStage       `json:"source"`
	Steps     []PreviewStage     `json:"steps"`
	Targets   []PreviewStage     `json:"targets"`
	Rejected  []PreviewRejection `json:"rejected"`
	Truncated bool               `json:"truncated" jsonschema:"only the first 1,000 records were read"`

	RepeatedLines    []int `json:"repeated_lines,omitempty" jsonschema:"of the first 10 records that count as repeated"`
	AwaitingApproval int   `json:"awaiting_approval,omitempty" jsonschema:"how many of the rejected records would wait for an approval"`
}

// PreviewCounts has the number of the sample's records by outcome.
type PreviewCounts struct {
	Read     int `json:"read"`
	Written  int `json:"written"`
	Skipped  int `json:"skipped"`
	Rejected int `json:"rejected"`
	Repeated int `json:"repeated,omitempty" jsonschema:"records that repeat a table's key with other values"`
}

// PreviewStage is the data after the source or a step, or what a target receives.
type PreviewStage struct {
	Count      int               `json:"count"`
	Records    []json.RawMessage `json:"records" jsonschema:"the first 100"`
	Incomplete bool              `json:"incomplete,omitempty" jsonschema:"its parts that have errors were skipped"`

	Files []PreviewFile `json:"files,omitempty" jsonschema:"of a target with a layout or with several sheets"`
}

// PreviewFile is the start of a text, or of one sheet of a workbook.
type PreviewFile struct {
	Name    string       `json:"name,omitempty" jsonschema:"empty for the file of a whole run"`
	Text    string       `json:"text,omitempty"`
	Sheet   string       `json:"sheet,omitempty"`
	Columns []string     `json:"columns,omitempty"`
	Rows    []PreviewRow `json:"rows,omitempty"`
}

// PreviewRow is a row of a sheet.
type PreviewRow struct {
	Cells []string `json:"cells"`
	Bold  bool     `json:"bold,omitempty"`
}

// PreviewRejection is an invalid record of a sample.
type PreviewRejection struct {
	Line    int             `json:"line"`
	Stage   string          `json:"stage" jsonschema:"source, steps.INDEX or targets.NAME"`
	Reason  string          `json:"reason"`
	Record  json.RawMessage `json:"record"`
	Missing []string        `json:"missing,omitempty" jsonschema:"expected fields that it lacks"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the reason"`
}

// Opened is a saved integration.
type Opened struct {
	Model    model.Model `json:"model" jsonschema:"with the current settings of the channel or job"`
	Base     string      `json:"base" jsonschema:"identifies this version of the code and of the channel or job"`
	Edited   []string    `json:"edited" jsonschema:"generated files that were edited manually"`
	Legacy   bool        `json:"legacy,omitempty" jsonschema:"the package has signalbox.mapping.json instead of integration.yaml"`
	Warnings []string    `json:"warnings,omitempty"`
}

// SaveRequest creates or changes an integration.
type SaveRequest struct {
	Model       model.Model     `json:"model"`
	Definitions []NewDefinition `json:"definitions,omitempty" jsonschema:"must not exist; those that nothing uses are skipped"`
	Base        string          `json:"base,omitempty" jsonschema:"as it was opened; empty for a new integration"`
	DryRun      bool            `json:"dry_run,omitempty" jsonschema:"only report the difference"`
	Overwrite   bool            `json:"overwrite,omitempty" jsonschema:"replace generated files that were edited manually"`
	Abandon     bool            `json:"abandon,omitempty" jsonschema:"change the source although messages are waiting in the previous one"`
	Forget      bool            `json:"forget,omitempty" jsonschema:"also forget the remembered keys, so that every record is delivered again"`
	Reason      string          `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}

// Saved is the result of a [SaveRequest].
type Saved struct {
	Revision int64                   `json:"revision"`
	Base     string                  `json:"base" jsonschema:"for the next change"`
	Service  string                  `json:"service"`
	Changes  []revisionapi.Change    `json:"changes"`
	Files    []projectapi.FileChange `json:"files"`
	Edited   []string                `json:"edited" jsonschema:"manually edited files; saving requires overwrite"`
	Backlog  []string                `json:"backlog" jsonschema:"describes waiting messages that lose their consumer; saving requires abandon; each is also a consequence"`
	Warnings []string                `json:"warnings"`
	Inactive []string                `json:"inactive" jsonschema:"why the node cannot activate a saved definition"`

	Memory *MemoryNotice `json:"memory,omitempty" jsonschema:"present if the change affects remembered keys"`

	Integration *base.IntegrationDiff `json:"integration,omitempty" jsonschema:"the changed source, steps and targets; absent if the package has signalbox.mapping.json instead of integration.yaml"`

	Consequences []base.Notice `json:"consequences,omitempty" jsonschema:"what the change does to callers, partners and stored data; a review should confirm each"`
	Notices      []base.Notice `json:"notices,omitempty" jsonschema:"the warnings that have a cause"`

	Problems []model.Problem `json:"problems,omitempty" jsonschema:"the warnings that concern the model, with their locations and codes"`
}
