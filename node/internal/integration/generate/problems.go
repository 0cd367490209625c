package generate

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

// messages has the text of each problem's code. Package columns adds its own warnings.
var messages = map[string]string{
	"required":          "is required",
	"invalid":           "{reason}",
	"choice":            `is "{value}", but must be one of {choices}`,
	"one_of":            "requires exactly one of {choices}",
	"inapplicable":      "applies only with {with}; remove it",
	"duplicate":         `"{name}" is used twice; rename or remove one`,
	"limit":             "exceeds the limit of {limit}",
	"range":             "must be between {min} and {max}",
	"name":              "must start with a letter, and have at most 60 letters, digits, underscores and hyphens",
	"secret":            "looks like a credential, which anyone who can read the code would see; store it in the connection instead",
	"setting_generated": "follows from the other settings of the source; remove it",
	"format_transport":  "this source cannot receive {format}; choose one of {choices}",
	"field_unavailable": `"{path}" is not available here; check its spelling, and that an earlier step adds it`,
	"target_in_source":  "is the source's connection, whose subfolders are read, so each written file would be read again; use a folder outside it",
	"field_per_run":     `"{path}" differs between records, but this value is needed once per run; use a field such as $meta.time`,
	"field_repeated":    `"{path}" has one value for each element of {list}; produce one result for each of them, map it into a list, or join it with each`,
	"list_required":     "requires a field inside a list, such as lines[].amount",
	"list_scope":        `"{path}" is not inside {list}, so the step would get the elements of all its lists; use a step whose each is the list around "{path}"`,
	"list_hl7":          `"{path}" is not a field of the elements of {list}; name a field as in OBX-5.1, or a component by its number; for a list inside them, use another step`,
	"pattern":           `is not a valid pattern: {reason}; to match a sign such as ( or +, put a backslash before it`,
	"sort_field":        `"{path}" is the same for all elements; sort by a field of {list}`,
	"field_conflict":    `"{path}" conflicts with another field of the target; rename or remove one`,
	"field_unmapped":    `"{name}" requires a value; map a field or a constant to it`,
	"nothing_mapped":    "map at least one field",
	"request_field":     `"{path}" must be json.PATH, params.NAME, query.NAME or headers.NAME`,
	"constant":          `"{value}" is not a valid {type}; write values as 1249.50, 2027-03-01, 2027-03-01T10:00:00Z or true`,
	"arguments":         "{op} requires {count} arguments",
	"template":          "has an empty or unmatched brace; write a field as {PATH}, and a literal brace twice",
	"expression":        "is not a TypeScript expression: {reason}",
	"notation_mixed":    "combines text in the source's notation with a computed or constant value; set the types of its fields in source.fields",
	"bytes":             "content that is not parsed can only pass unchanged from a source with the format bytes to a file or attachment with that format, or to an HTTP API; for an embedded file, map only the field base64",
	"changed_retention": "must be a duration of at least one day, such as 30d",
	"changed_key":       "requires the fields that identify a record, such as its number; to compare each record with the previous one instead, set compare",
	"otherwise":         "requires an earlier target with a condition",

	// Notation.
	"column_type_required": `"{path}" is read with a decimal comma, but a numeric column has a point; list it in source.fields, with the type decimal for a numeric column or text for a text column`,

	// Settings that would choose a value silently.
	"file_shared":      "is also the file of the target {name}, so one would replace or block the other; choose another name or, to share a workbook, another sheet and otherwise the same settings",
	"group_expression": "uses a group as a whole, so the fields in which its records must agree are unknown; read each one as record.NAME, or in record.$rows",
	"group_unchanged":  "would send the fields of a group's first record for all of them; list the fields to send, or set each to $rows[] to send every record",
	"type_required":    `is required to order "{path}", because as text, 100 comes before 20; set it to decimal or date, or to text if that is intended`,

	// Documents.
	"list_by":              `"{path}" is not a field of the elements of {list}; group them by one of theirs`,
	"parent_missing":       `"{path}" is not available, because nothing is that far around the records; select a list as the records, and remove paging to use the fields of a response`,
	"layout_required":      "is required; paste an example of the file, or add its lines",
	"layout_name":          "must have at most 100 characters, without a leading $, surrounding spaces, dots, brackets, braces, bars or backslashes",
	"layout_under":         `"{name}" is not an earlier line; list a line below the one that it belongs to`,
	"layout_prefix":        "must consist of ASCII letters, digits, signs and spaces",
	"layout_starts":        "is also that of the line {name}, so the two cannot be distinguished; make one longer",
	"layout_fill":          "must be one ASCII character that does not change a number, such as a space, or 0 before it",
	"layout_total":         `"{name}" cannot be totaled here; count lines by their name, or add columns as LINE.COLUMN, each once, within the same parent and not totals themselves`,
	"layout_total_once":    "requires a line that occurs once, or one that the totaled lines are under",
	"layout_total_places":  "are fewer than those of {name}, which it adds; remove them, so that both are equal",
	"cell_format_notation": "must be in English notation with closed quotes, such as #,##0.00 or dd.mm.yyyy; a spreadsheet shows it in the reader's language",
	"layout_total_mapped":  "is computed, because its column is a total; remove this value",
	"layout_records":       `"{path}" is not a line of the layout; name it with the lines that it is under, as in order[].item[]`,
	"layout_field":         `"{path}" is not a column of the layout; write it as LINE.COLUMN`,
	"layout_middle":        "cannot be written between top-level lines that repeat; put them under a line of their own",
	"layout_padding":       "requires the last line of the layout, which repeats, is under no other, and has no named columns",
	"layout_blocks":        "requires a top-level line, and a last line with pad_to",
	"layout_code":          "must be a column of the line {name} that is not a total",
	"layout_unmapped":      "these columns have no value, and are written empty: {names}; map them, or remove the names of those that are unused",
	"layout_repeats":       "if a file arrives again, even incomplete or altered, its records are written again; to write each once, add the step changed with the record's ID as both key and compare",
	"edi_tag":              "must be the tag of a segment, such as LIN or N1",
	"edi_path":             `"{path}" is not a value such as BGM-2.1 or LIN[].QTY-1.2; to select one of several segments by its qualifier, use the step list`,
	"edi_loop":             "{segment} can only be inside {name} if that starts a loop; add {name} to source.layout",
	"cell_format_differs":  "differs from that of another field in the column {name}; use the same",
	"workbook_response":    "a target that shares its workbook cannot use a response; choose another name",

	// Tables of SQL Server and Oracle.
	"driver_create":   "tables are not created in {database}; create the table there, and remove this setting",
	"driver_mirror":   "mirror is not supported in {database}; use upsert",
	"driver_declared": "is required in {database}; set it to the column's type, or choose the table in the builder",
	"driver_type":     "a table target cannot write the type {declared} of {database}; leave this column unmapped, or use a statement target",
	"driver_exact":    "Oracle stores empty text as NULL, so it cannot store a text exactly; remove this setting",

	// Lookups.
	"lookup_wait":      "must be a duration of at most 24h, such as 10m",
	"lookup_in_source": "matches the source's pattern {pattern}, so the file would be picked up as input; narrow that pattern, or use another name or folder",
	"unmatched_each":   "an unmatched row becomes a record, so it cannot be added to the elements of a list; remove each, or make those elements the records",
	"unmatched_format": "an unmatched row cannot become a record of the format {format}; remove this setting",
	"unmatched_order":  "only a lookup that sees every record knows which rows are unmatched; move this step before the steps changed and group",

	// Positions, and the bodies of requests. The last three can be warnings.
	"paging_path":         `"{path}" cannot be set in the body; name a field outside lists and other values, or write ?NAME for a parameter of the URL`,
	"position_bytes":      "needs records with fields, but content that is not parsed has none; choose a format",
	"position_days":       "must be whole days, such as 1d, because the position is a date",
	"position_group_date": "a second change on the same day would form a group of only the changed records, which would replace the complete one; use a position of the type datetime",
	"position_mirror":     "mirror needs a complete input, but a source with a position reads only new records; use upsert",
	"position_overlap":    "must be a duration of at most 365d, such as 10m",
	"position_partial":    "could pass records that were never read, because request.allow_partial accepts an incomplete list; remove that, and set paging",
	"position_unmatched":  "a source with a position reads only new records, so the rows of all others would count as unmatched; remove this setting",
	"position_unused":     "has no effect unless the source selects by it; pass $meta.position to a parameter of the query or request, or to a field of its body",

	"position_group":  "a group has only the records that are new, and replaces what the target has; choose a position field that changes for all records of a group, such as that of the order",
	"position_limit":  "limits its rows, so the position can pass rows that were not read, or never leave the overlap; remove the limit",
	"position_strict": "compares with > :{name}, which can miss later rows that have the same value; use >=, because unchanged rows are skipped",

	// Checks. The last two are warnings.
	"duration":              "must be a duration of at least one second and at most {days} days, such as 12h or 3d",
	"check_first":           "a check that fails the input must see every record before anything is stored; move it before step {step}",
	"check_writes":          "a check that fails the input runs the earlier steps in a first pass, but the lookup in step {step} can write; move the check before it",
	"check_position":        "a source with a position reads delivered records again, for which step {step} could now fail every run; move the check before it, or reject",
	"approval_bytes":        "content that is not parsed cannot be stored until it is approved; choose another format, or reject",
	"approval_only_replies": "an approved record would reach nothing, because its caller already has a response; add a target other than a reply",
	"approval_order":        "step {step} needs every record, so none can wait before it; move the check after that step",
	"check_rejects":         "a record that the check in step {step} rejects also fails the input; to reject only that record, move this check before it",
	"approval_repeats":      "an approved record asks again whenever it arrives, even if it is unchanged; move the check after step {step}",

	// HL7 targets.
	"hl7_example":        "is required, because the source is not HL7; paste a message as the receiver expects it",
	"hl7_whole":          "is required with each or a group, because a received message can only be forwarded alone and as a whole",
	"hl7_segment":        `"{name}" cannot be dropped; name a segment other than MSH, such as NK1`,
	"hl7_path":           `"{path}" is not an HL7 field such as MSH-5, PID-3[2].1, OBX[2]-5, or OBX[].OBX-5 for each OBX`,
	"hl7_delimiters":     "MSH-1 and MSH-2 declare the delimiters, and cannot be changed",
	"hl7_dropped":        "the segment {name} is dropped; remove this field, or retain the segment",
	"hl7_not_in_example": "the example has no segment {name}; add one to it",
	"hl7_value":          "requires either a value or clear",

	// Replies.
	"reply_source":    "requires an HTTP source whose caller waits for the result, so without async, a WebSocket or SOAP",
	"reply_order":     "follows a reply, which is sent after all other targets have the record; list the replies last",
	"reply_last":      "would leave the other records without a reply; remove it, or add a last reply without a condition",
	"reply_condition": "is required, because the later replies would never be sent",
	"reply_bodiless":  "permits no body; choose another status, or map only headers",
	"reply_field":     `"{path}" must be json.PATH, xml.ROOT.PATH, text or headers.NAME`,
	"reply_body":      `"{path}" cannot be part of a reply whose body is {body}; use one of json, xml and text`,
	"reply_root":      `"{path}" would be a second root element; put all fields below one, as in xml.order.id`,
	"reply_header":    `"{name}" is no valid name of a header, or the node sets it; choose another`,
	"reply_type":      "must be a constant media type such as text/csv, without a charset other than utf-8",

	// Batches and parallel requests.
	"batch_list":        `"{path}" is not a list of the body with a mapped field; map fields such as json.items[].sku, and name their list`,
	"batch_outside":     `"{path}" differs between records, but this field is sent once per batch; move it into the list, or use a constant or a field such as $meta.time`,
	"batch_nested":      `"{path}" is inside another list; name the outermost one`,
	"batch_key":         `"{path}" is inside a list; name a single field of an element, such as sku`,
	"batch_example":     `has no results at "{path}"; paste a whole response with at least one, or correct batch.results`,
	"batch_idempotency": "would be the same for all batches, so the partner would ignore all but the first; remove it, because each batch gets its own",
	"batch_queue":       "a queue delivers one record at a time; remove one of the two",
	"parallel_queue":    "a queue delivers in order, one request at a time; remove one of the two",
	"parallel_changed":  "the step changed has no key, so all records must arrive in order; set its key, or remove parallel",
	"parallel_order":    "is required, because the URL does not show which requests overwrite each other; list the fields that identify a record",

	// Statements.
	"statement_parameter": `the statement has no parameter "{name}"; write it as :{name}, without quotes, or remove this field`,
	"statement_response":  "the statement returns no row; add a clause such as RETURNING id, or remove the response",
	"statement_zone":      "is required for a parameter with a date and time; set it to {zone} if the database expects local times, or to UTC if it expects UTC or an offset",

	// Queues. The last two are warnings.
	"queue_response": "a target with a queue is sent to later, so it cannot provide a response; remove one of the two",
	"queue_bytes":    "a queue cannot store content that is not parsed; remove the queue",
	"queue_name":     "must have a letter or digit, and at most 140 characters together with the integration's name, because it names the target's queue",
	"queue_setting":  "is generated, because the order of the queue depends on it; remove it",

	"queue_missing": "while this receiver is down, the others receive nothing; set queue to true",
	"queue_order":   "messages are processed in parallel, so the queues do not receive them in the order of arrival; set it to 1",

	"mirror_source":     "mirror needs a complete input, which only a file or a job provides; use upsert",
	"mirror_subfolders": "mirror treats each file as the whole table, so the files of different subfolders would remove each other's rows; add a scope with $meta.folder, remove file.subfolders, or use upsert",
	"mirror_partial":    "mirror needs a complete input, but request.allow_partial accepts an incomplete one; remove it, or use upsert",
	"mirror_shared":     "mirror would remove the rows that the target {name} writes to the same table; use one target",
	"mirror_changed":    "mirror needs the key and the condition of the records that the step changed skips; move that step after those that they depend on, and after a group",
	"mirror_filter":     "mirror would retain the row of an unchanged record that this step excludes, because the step changed does not compare what it depends on; move this step before the step changed",
	"mirror_response":   "the key and the condition of a mirror cannot depend on a response, because rejected records have none; use fields of the source",

	// The scope of a mirror. The last one is a warning.
	"scope_mapped":     "the scope fills the column {name}; remove this value",
	"scope_expression": "takes constants, $meta and functions of those, but no expression",
	"scope_entries":    "differs between the entries of an archive, which form one input; use a constant",
	"scope_changed":    "the step changed remembers only one complete input, so each scope would make it forget the others; remove the step, or use an integration with a constant scope for each",
	"scope_differs":    "needs the $meta values in the scope of {name}, because each input would otherwise remove the rows of the others",
	"scope_key":        "lacks the column {name} of the scope, so a record replaces the row of another scope that has its key; add the column, unless keys are unique across scopes",

	// Warnings.
	"mirror_incremental": "the query's rows are marked, so a later run may read only new ones, and mirror would remove the others; use upsert",
	"mirror_lookup":      "unchanged records do not pass a lookup by query or request, nor the steps after it, so mirror can retain a row that they would now exclude; move this step before the step changed, or look up in a table",
	"mirror_repeats":     "records that share a row of {name} never count as unchanged, so every run delivers them to all targets; use upsert for this table, or mirror it in a separate integration",

	"field_unknown":   `"{path}" is not among the known fields; check its spelling`,
	"insert_per_run":  "every run adds all records that it reads, including those of earlier runs; use upsert with a key",
	"insert_of_lines": "if a record arrives again, its row is overwritten, but these rows are added again; use replace with the record's key",
	"insert_of_file":  "a file that arrives again adds its rows again; use upsert with a key, or add the step changed",
	"time_repeats":    "the column {name} stores no UTC offset, so an hour is ambiguous when the clocks in {zone} go back; to distinguish such times, set the target's zone to UTC",
	"changed_keyless": "without a key, each record is compared with the previous one; if the records describe several things, such as sensors, choose the field that names them",
	"changed_always":  `"{path}" can differ in every run, so no record would be skipped; list the other fields in compare, or compute it after this step`,
	"mark_early":      "it is written before {name} has the record; if it changes what the query reads, it also marks records that are rejected there, and locks its rows until the run ends; list it last",
	"query_writes":    "what the statement writes is committed after delivery, so its rows (in SQLite, the database) stay locked until then, and rejected records are marked too unless on_invalid is fail; a procedure must not commit; prefer a SELECT, and mark the rows with the last target",
	"channel_public":  "anyone who can reach the node can send data; add a security definition",
}

const maxProblems = 200

// Valid reports whether all problems are warnings.
func Valid(problems []model.Problem) bool {
	return !slices.ContainsFunc(problems, func(p model.Problem) bool { return !p.Warning })
}

// report collects problems. Comparing errors before and after a part shows whether it is valid.
type report struct {
	problems []model.Problem
	errors   int
}

// fail adds an error. args are pairs of a name and a value.
func (r *report) fail(at, code string, args ...string) { r.add(newProblem(at, code, args)) }

func (r *report) warn(at, code string, args ...string) {
	p := newProblem(at, code, args)
	p.Warning = true
	r.add(p)
}

func (r *report) add(p model.Problem) {
	count := len(r.problems)
	if !p.Warning {
		count = r.errors // warnings must not displace errors
		r.errors++
	}
	if count < maxProblems && !slices.ContainsFunc(r.problems, func(q model.Problem) bool { return q.At == p.At && q.Message == p.Message }) {
		r.problems = append(r.problems, p)
	}
}

func newProblem(at, code string, args []string) model.Problem {
	p := model.Problem{At: at, Code: code, Args: map[string]string{}}
	for pair := range slices.Chunk(args, 2) {
		p.Args[pair[0]] = textlimit.Prefix(pair[1], 400)
	}
	p.Message = message.Fill(messages[code], p.Args)
	return p
}

func (r *report) check(at string, err error) bool {
	if err != nil {
		r.fail(at, "invalid", "reason", err.Error())
	}
	return err == nil
}

func (r *report) require(at, value string) string {
	if strings.TrimSpace(value) == "" {
		r.fail(at, "required")
	}
	return value
}

// choice returns value if it is one of the comma-separated choices, and otherwise the empty default.
func (r *report) choice(at, value, choices string) string {
	if value != "" && !among(value, choices) {
		r.fail(at, "choice", "value", value, "choices", choices)
		return ""
	}
	return value
}

func (r *report) requireChoice(at, value, choices string) string {
	return r.choice(at, r.require(at, value), choices)
}

func (r *report) oneOf(at, choices string, set ...bool) bool {
	first := slices.Index(set, true)
	ok := first >= 0 && !slices.Contains(set[first+1:], true)
	if !ok {
		r.fail(at, "one_of", "choices", choices)
	}
	return ok
}

// onlyWith rejects a setting that would have no effect.
func (r *report) onlyWith(at string, misplaced bool, with string) {
	if misplaced {
		r.fail(at, "inapplicable", "with", with)
	}
}

func (r *report) limit(at string, n, limit int) bool {
	if n > limit {
		r.fail(at, "limit", "limit", strconv.Itoa(limit))
	}
	return n <= limit
}

func (r *report) upTo(at string, n, limit int) int {
	if n < 0 || n > limit {
		r.fail(at, "range", "min", "0", "max", strconv.Itoa(limit))
		return 0
	}
	return n
}

func among(value, choices string) bool {
	for choice := range strings.SplitSeq(choices, ", ") {
		if choice == value {
			return true
		}
	}
	return false
}

func index(at string, i int) string { return at + "." + strconv.Itoa(i) }
