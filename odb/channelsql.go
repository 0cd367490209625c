package odb

import (
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var notColumnName = message.Template{Code: "sql_column_name", Text: "must be a column name"}

var (
	sqlBody         = message.Template{Code: "sql_body", Text: "must be auto or json unless sql.body_column is set"}
	sqlStartAfter   = message.Template{Code: "sql_start_after", Text: "must be set if and only if sql.start is after"}
	sqlColumnShared = message.Template{Code: "sql_column_shared", Text: "must be a separate column, because the channel overwrites it"}
)

// SQLSource holds the settings of a channel with the transport sql.
type SQLSource struct {
	Mode       string   `json:"mode" title:"Mode" help:"claim: nodes claim rows of an outbox table, and delete or mark them after processing; position: one node reads new rows in order without writing to the table." enum:"claim,position" default:"claim" class:"portable"`
	Table      string   `json:"table" title:"Table" help:"Name of the table or view, optionally with its schema. Quote names as you would in SQL." required:"true" example:"outbox" class:"portable"`
	IDColumn   string   `json:"id_column" title:"ID column" help:"A column whose values are unique and never reused. Rows are claimed in its order." default:"id" class:"portable"`
	KeyColumn  string   `json:"key_column" title:"Ordering key column" help:"Rows with the same value in this column are processed one at a time, in order." example:"customer_id" advanced:"true" class:"portable"`
	BodyColumn string   `json:"body_column" title:"Body column" help:"The column that holds the message body. If empty, the service receives the row as an object." example:"payload" class:"portable"`
	Columns    []string `json:"columns" title:"Columns" help:"Columns of the row object; by default, all. With body_column, the listed columns are passed in ctx.message.sql.row." advanced:"true" class:"portable"`
	Where      string   `json:"where" title:"Condition" help:"An SQL condition that rows must satisfy." example:"kind = 'order'" class:"portable"`
	Every      Duration `json:"every" title:"Poll interval" help:"How often the table is queried while it has no new rows." default:"1s" advanced:"true" class:"portable"`
	Batch      int      `json:"batch" title:"Batch size" help:"How many rows a node reads or claims at a time. The service is still called once per row." default:"100" min:"1" max:"500" advanced:"true" class:"portable"`
	LocalTimes bool     `json:"local_times,omitempty" title:"Local times" help:"Pass the values of columns without a time zone as local times, such as 2026-01-01T10:00:00. By default, they are marked as UTC." advanced:"true" class:"portable"`

	ClaimedByColumn    string   `json:"claimed_by_column" title:"Claim owner column" help:"A nullable text column of at least 100 characters that records who has claimed the row." when:"mode=claim" default:"claimed_by" advanced:"true" class:"portable"`
	ClaimedUntilColumn string   `json:"claimed_until_column" title:"Claim expiry column" help:"A nullable 64-bit integer column that records when the claim expires." when:"mode=claim" default:"claimed_until" advanced:"true" class:"portable"`
	ClaimFor           Duration `json:"claim_for" title:"Claim duration" help:"How long the rows of a failed node stay claimed. A running node extends its claims automatically." when:"mode=claim" default:"30s" advanced:"true" class:"portable"`
	DoneColumn         string   `json:"done_column" title:"Completion column" help:"A nullable timestamp column that is set when the row has been processed. If empty, processed rows are deleted." when:"mode=claim" example:"processed_at" class:"portable"`

	PositionColumn string   `json:"position_column" title:"Position column" help:"A column whose values increase as rows are written, such as a sequence number or a modification time. Values may repeat. By default, the ID column." when:"mode=position" example:"updated_at" class:"portable"`
	Overlap        Duration `json:"overlap" title:"Overlap" help:"How long a transaction may take to commit after it has assigned a position. A row that commits later than this can be skipped." when:"mode=position" default:"1m" advanced:"true" class:"portable"`
	Start          string   `json:"start" title:"Start" help:"Where a new channel starts. oldest: with the first row; newest: after the current last row; after: after the position in start_after. Changing it resets the position." when:"mode=position" enum:"oldest,newest,after" default:"oldest" class:"portable"`
	StartAfter     string   `json:"start_after" title:"Start after" help:"The last position to skip, with start=after." when:"mode=position" example:"2026-01-01 00:00:00" class:"site"`
}

const sqlIdentifier = "(?:[\\pL_][\\pL\\pN_$#]*|\"[^\"\\\\\\x00]+\"|`[^`\\x00]+`)"

var (
	sqlColumnName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^" + sqlIdentifier + "$") })
	sqlTableName  = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile("^" + sqlIdentifier + `(?:\.` + sqlIdentifier + ")?$")
	})
)

func bracketAdvice(name string) string {
	if strings.Contains(name, "[") {
		return "; use double quotes instead of brackets"
	}
	return ""
}

func (s *ChannelSpec) validateSQL(f *Faults) {
	q := &s.SQL
	if q.Table != "" && !sqlTableName().MatchString(q.Table) {
		f.Report("/sql/table", invalid.Syntax.New("subject", "a table name", "example", "outbox").Extended(" or sales.outbox, got %q%s", q.Table, bracketAdvice(q.Table)))
	}
	column := func(field, name string, optional bool) {
		if (name != "" || !optional) && !sqlColumnName().MatchString(name) {
			f.Report("/sql/"+field, notColumnName.New().Extended(", got %q%s", name, bracketAdvice(name)))
		}
	}
	column("id_column", q.IDColumn, false)
	column("key_column", q.KeyColumn, true)
	column("body_column", q.BodyColumn, true)
	for i, name := range q.Columns {
		column("columns/"+strconv.Itoa(i), name, false)
	}
	if q.Every == 0 {
		f.Report("/sql/every", invalid.Positive.New())
	}
	if q.BodyColumn == "" && s.Body != "auto" && s.Body != "json" {
		f.Report("/body", sqlBody.New())
	}
	if q.Mode == "position" {
		column("position_column", q.PositionColumn, true)
		if (q.Start == "after") != (q.StartAfter != "") {
			f.Report("/sql/start_after", sqlStartAfter.New())
		}
		return
	}
	column("claimed_by_column", q.ClaimedByColumn, false)
	column("claimed_until_column", q.ClaimedUntilColumn, false)
	column("done_column", q.DoneColumn, true)
	if q.ClaimFor.Std() < 3*time.Second {
		f.Report("/sql/claim_for", invalid.AtLeast.New("min", "3s"))
	}
	used := map[string]bool{}
	for _, name := range []string{q.IDColumn, q.KeyColumn, q.BodyColumn} {
		used[strings.ToLower(name)] = true
	}
	for _, written := range [][2]string{{"claimed_by_column", q.ClaimedByColumn}, {"claimed_until_column", q.ClaimedUntilColumn}, {"done_column", q.DoneColumn}} {
		name := strings.ToLower(written[1])
		if name != "" && used[name] {
			f.Report("/sql/"+written[0], sqlColumnShared.New())
		}
		used[name] = true
	}
}
