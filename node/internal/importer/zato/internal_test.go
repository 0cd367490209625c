package zato_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/odb"
)

func TestRemedies(t *testing.T) {
	for text, want := range map[string]struct {
		outcome importer.Outcome
		says    string // in the last object's remedy, or in the last document
	}{
		"scheduler: [{name: zato.wsx.cleanup, service: pub.zato.channel.web-socket.cleanup-wsx, minutes: 30}]": {importer.Ignored, ""},
		"rbac_role: [{name: Root}]":       {importer.Ignored, ""},
		"rbac_permission: [{name: Read}]": {importer.Ignored, ""},
		"rbac_client_role: [{name: 'sec_def:::basic_auth:::ide_publisher:::IDE Publishers'}]": {importer.Ignored, ""},
		"rbac_role: [{name: Clerks}]": {importer.Left, "list the allowed credentials"},
		"channel_rest: [{name: mine, url_path: /a, service: zato.service.invoke}]":                                             {importer.Left, "write a replacement"},
		"security: [{name: k, type: apikey, password: abc}]\nchannel_rest: [{name: c, url_path: /a, service: s, security: k}]": {importer.Left, "at least 8 characters"},
		"outgoing_sftp: [{name: f, address: 'sftp.example:22', username: u, password: planted-1}]":                             {importer.Changed, `"type":"sftp"`},
		"sql: [{name: db, type: postgresql, host: db.example, db_name: d, username: u, password: planted-1, pool_size: 1}]":    {"", `"max_open":11`},
	} {
		in := &zato.Input{}
		if err := in.Read("e.yaml", []byte(text), nil); err != nil {
			t.Fatal(err)
		}
		result, err := zato.Convert(in, zato.Config{Current: []odb.Definition{{Kind: "service", Name: "s", Spec: []byte("{}")}}})
		if err != nil {
			t.Fatal(err)
		}
		got := result.Report.Objects[len(result.Report.Objects)-1]
		says := got.Remedy
		for _, d := range result.Documents {
			says += string(d.Spec)
		}
		if want.outcome != "" && got.Outcome != want.outcome || !strings.Contains(says, want.says) || (result.Report.Counts.Left > 0) != (got.Outcome == importer.Left) {
			t.Errorf("%s: got %+v and %s, want %+v", text, got, says, want)
		}
	}
}
