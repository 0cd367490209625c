package editor

import (
	"regexp"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

type object = map[string]any

// part adds something to a starting model.
type part func(m *model.Model)

func modelOf(name, zone string, parts []part) model.Model {
	m := model.Model{Version: model.Version, Name: name, Source: model.Source{Zone: zone}, Targets: []model.Target{}}
	for _, add := range parts {
		add(&m)
	}
	return m
}

// Gallery returns the starting points of an integration with a name, in a time zone. Those that listen get address.
func Gallery(name, zone, address string) integrationapi.Gallery {
	start := func(id string, parts ...part) integrationapi.Starter {
		m := modelOf(name, zone, parts)
		return integrationapi.Starter{ID: id, Model: m, Definitions: usedDefinitions(m, startingDefinitions(name))}
	}
	csv, fromHL7 := fromFiles("csv", "*.csv"), fromMLLP(address)
	return integrationapi.Gallery{
		Ops: generate.Ops(),
		Items: []integrationapi.Starter{
			start("blank", csv),
			start("file-to-table", csv, toTable),
			start("webhook-to-api", fromWebhook, toAPI),
			start("workbook-to-table", fromFiles("xlsx", "*.xlsx"), toTable),
			start("query-to-mail", fromQuery, toMail),
			start("export-and-mark", fromQuery, toCSV, toMark),
			start("list-to-mail", csv, step(model.Step{Group: &model.Group{By: []string{}}}), toMailWithTable),
			start("move-files", fromFiles("bytes", "*"), toFile(model.Output{Name: "{$meta.file}", Format: "bytes", Per: "record"})),
			start("unpack-archive", fromArchives, toFile(model.Output{Name: "{$meta.archive}/{$meta.folder}/{$meta.file}", Format: "bytes", Per: "record"})),
			start("api-to-table", fromRequest, toTable),
			start("only-new", onlyNew, toTable),
			start("download-to-workbook", fromDownload, toWorkbook),
			start("mirror", csv, toMirror),
			start("call-procedure", csv, toStatement),
			start("filter", csv, step(model.Step{Filter: &model.Condition{Is: "equal"}}), toTable),
			start("check-file", csv, step(model.Step{Check: &model.Check{That: model.Condition{Is: "not_empty"}, OnFail: "fail"}}), toTable),
			start("approval", fromWebhook, step(model.Step{Check: &model.Check{That: model.Condition{Is: "at_most"}, OnFail: "ask"}}), toAPI),
			start("lookup", csv, step(model.Step{Name: "found", Lookup: &model.Lookup{Table: &model.LookupTable{Match: map[string]model.Value{}}}}), toTable),
			start("join-files", csv, joinFiles, toCSV),
			start("only-changes", csv, onlyChanges, toAPI),
			start("api-in-batches", csv, toAPIInBatches),
			start("notify-once", fromWebhook, oncePerCrossing),
			start("header-and-lines", fromFiles("xml", "*.xml"), toTwoTables),
			start("pick-from-list", fromFiles("json", "*.json"), step(model.Step{Name: "chosen", List: &model.List{Where: &model.Condition{Is: "equal"}, Pick: "only"}}), toTable),
			start("extract-from-text", csv, step(model.Step{Name: "part", Compute: &model.Value{Op: "extract", Args: []model.Value{{}, {}}}}), toTable),
			start("account-and-contact", csv, toAccountAndContact),
			start("route", csv, toRoutes),
			start("webhook-to-queue", fromWebhook, toTopic),
			start("table-api", tableAPI),
			start("layout-to-table", fromFiles("fixed", "*.txt"), toTable),
			start("query-to-fixed", fromQuery, toFixedWidth),
			start("edi-to-tables", fromFiles("edifact", "*.edi"), toTwoTables),
			start("subtotals", csv, toSubtotals),
			start("group-list", fromFiles("json", "*.json"), step(model.Step{Name: "groups", List: &model.List{Totals: newTotals()}}), toTable),
			start("embedded-files", fromHL7, toEmbeddedFiles),
			start("hl7-to-table", fromHL7, onlyAdmissions, toTable),
			start("route-hl7", fromHL7, toReceivers),
			start("readings-to-table", fromBroker("mqtt"), withDeviceAndTime, toTable),
			start("group", csv, step(model.Step{Group: &model.Group{By: []string{}}}), toFile(model.Output{Name: "{$meta.stem}-{$meta.line}.json", Format: "json", Per: "record"})),
		},
		Sources: []integrationapi.Starter{
			start("file", csv), start("http", fromWebhook), start("query", fromQuery), start("request", fromRequest), start("schedule", fromSchedule),
			start("topic", fromTopic), start("amqp", fromBroker("amqp")), start("kafka", fromBroker("kafka")), start("mqtt", fromBroker("mqtt")),
			start("mail", fromMail), start("hl7", fromHL7),
		},
		Targets: []integrationapi.Starter{
			start("sql", toTable), start("http", toAPI), start("soap", toSOAP), start("file", toCSV), start("mail", toMail), start("publish", toTopic),
			start("hl7", toHL7), start("reply", toReply), start("statement", toStatement),
		},
	}
}

func startingDefinitions(name string) []integrationapi.NewDefinition {
	return []integrationapi.NewDefinition{
		{Kind: "security", Name: name + ".key", Spec: object{"type": "apikey", "username": name}},
		{Kind: "outgoing", Name: name + ".inbox", Spec: object{"type": "folder", "folder": object{"root": name + "-in"}}},
		{Kind: "outgoing", Name: name + ".outbox", Spec: object{"type": "folder", "folder": object{"root": name + "-out"}}},
		{Kind: "outgoing", Name: name + ".db", Spec: object{"type": "sql", "driver": "sqlite", "database": name + ".sqlite"}},
		{Kind: "outgoing", Name: name + ".api", Spec: object{"type": "http"}},
		newReceiver(name),
		secondReceiver(name),
	}
}

func fromFiles(format, pattern string) part {
	return func(m *model.Model) {
		m.Source.Format, m.Source.Channel = format, object{"transport": "file", "connection": m.Name + ".inbox", "file": object{"pattern": pattern}}
	}
}

func fromWebhook(m *model.Model) {
	m.Source.Format = "json"
	m.Source.Channel = object{"transport": "http", "method": "POST", "path": "/" + strings.ReplaceAll(m.Name, ".", "/"), "async": true, "security": []any{m.Name + ".key"}}
}

func fromQuery(m *model.Model) {
	m.Source.Job, m.Source.Query = object{"cron": "0 2 * * *", "zone": m.Source.Zone}, &model.Query{}
}

func fromRequest(m *model.Model) {
	m.Source.Job, m.Source.Request = object{"interval": "1h", "zone": m.Source.Zone}, &model.Request{}
}

func fromDownload(m *model.Model) {
	m.Source.Format, m.Source.Job, m.Source.Request = "csv", object{"cron": "0 6 * * *", "zone": m.Source.Zone}, &model.Request{}
}

func fromArchives(m *model.Model) {
	fromFiles("bytes", "*.zip")(m)
	m.Source.Entries = "*"
}

func fromSchedule(m *model.Model) {
	m.Source.Format, m.Source.Job = "json", object{"interval": "1h", "zone": m.Source.Zone, "payload": object{"message": "Hello"}}
}

func fromTopic(m *model.Model) {
	m.Source.Format, m.Source.Channel = "json", object{"transport": "topic", "topic": object{"name": m.Name}}
}

func fromBroker(transport string) part {
	return func(m *model.Model) { m.Source.Format, m.Source.Channel = "json", object{"transport": transport} }
}

func fromMail(m *model.Model) {
	m.Source.Format, m.Source.Attachments, m.Source.Channel = "csv", "*.csv", object{"transport": "imap"}
}

func fromMLLP(address string) part {
	return func(m *model.Model) {
		m.Source.Format, m.Source.Channel = "hl7", object{"transport": "tcp", "tcp": object{"listen": address, "framing": "mllp"}}
	}
}

func step(s model.Step) part { return func(m *model.Model) { m.Steps = append(m.Steps, s) } }

func onlyAdmissions(m *model.Model) {
	m.Steps = []model.Step{{Filter: &model.Condition{All: []model.Condition{
		{Field: `MSH-9\.1`, Is: "equal", Value: "ADT"}, {Field: `MSH-9\.2`, Is: "equal", Value: "A01"},
	}}}}
}

func withDeviceAndTime(m *model.Model) {
	m.Steps = []model.Step{
		{Name: "device", Compute: &model.Value{Op: "split", Args: []model.Value{{From: "$meta.topic"}, {Constant: "/"}, {Constant: "-1"}}}},
		{Name: "received", Compute: &model.Value{From: "$meta.time"}},
	}
}

var nonWord = regexp.MustCompile(`\W`)

func toTable(m *model.Model) {
	table := nonWord.ReplaceAllString(strings.ToLower(m.Name), "_")
	m.Targets = append(m.Targets, model.Target{
		Name: "table", Connection: m.Name + ".db", SQL: &model.SQL{Driver: "sqlite", Table: table[:min(len(table), 30)], Mode: "insert", Create: true},
	})
}

func toMirror(m *model.Model) {
	toTable(m)
	m.Targets[0].SQL.Mode = "mirror"
}

func toTwoTables(m *model.Model) {
	toTable(m)
	toTable(m)
	header, lines := &m.Targets[0], &m.Targets[1]
	header.Name, lines.Name = "header", "lines"
	lines.SQL.Table, lines.SQL.Mode = lines.SQL.Table+"_lines", "replace"
}

func newRequest() *model.HTTP { return &model.HTTP{Method: "POST"} }

func toAPI(m *model.Model) {
	m.Targets = append(m.Targets, model.Target{Name: "api", Connection: m.Name + ".api", HTTP: newRequest()})
}

func toSOAP(m *model.Model) { m.Targets = []model.Target{{Name: "soap", SOAP: &model.SOAP{}}} }

func toRoutes(m *model.Model) {
	for _, name := range []string{"first", "second"} {
		m.Targets = append(m.Targets, model.Target{Name: name, When: &model.Condition{Is: "equal"}, HTTP: newRequest()})
	}
	toCSV(m)
	m.Targets[2].Otherwise = true
}

func toFile(output model.Output) part {
	return func(m *model.Model) {
		m.Targets = append(m.Targets, model.Target{Name: "file", Connection: m.Name + ".outbox", File: &output, Unchanged: output.Format == "bytes"})
	}
}

func toCSV(m *model.Model) {
	toFile(model.Output{Name: m.Name + "-{$meta.time|yyyy-MM-dd}-{$meta.run}.csv", Format: "csv"})(m)
}

func toWorkbook(m *model.Model) {
	toFile(model.Output{Name: m.Name + "-{$meta.time|yyyy-MM-dd}-{$meta.run}.xlsx", Format: "xlsx"})(m)
}

func toMail(m *model.Model) {
	attachment := &model.Output{Name: m.Name + "-{$meta.time|yyyy-MM-dd}.xlsx", Format: "xlsx"}
	m.Targets = []model.Target{{Name: "mail", Mail: &model.Mail{To: []string{}, Subject: m.Name + " {$meta.time|yyyy-MM-dd}", Attachment: attachment}}}
}

func toMailWithTable(m *model.Model) {
	mail := &model.Mail{To: []string{}, Subject: m.Name + " {$meta.time|yyyy-MM-dd}", Table: &model.MailTable{Per: "record"}}
	m.Targets = []model.Target{{Name: "mail", Mail: mail}}
}

// toTopic uses another topic than fromTopic, so that the two together do not form a loop.
func toTopic(m *model.Model) {
	m.Targets = []model.Target{{Name: "queue", Publish: &model.Publish{Broker: "topic", Topic: m.Name + ".out"}}}
}
