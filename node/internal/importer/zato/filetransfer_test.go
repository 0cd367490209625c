package zato_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/importer/zato"
	"signalbox.internal/odb"
)

func TestFileTransfer(t *testing.T) {
	const (
		server  = "sftp: [{name: p, address: sftp.example, username: u, password: planted-1, schedules: [%s]}]"
		channel = "ftp: [{id: 4, name: f, host: ftp.example}]\nzato_generic_connection: [{name: c, type_: channel-file-transfer, %s}]"
	)
	for text, wanted := range map[string][]string{
		fmt.Sprintf(server, "{name: a, directory: /in, service: s, pattern: '[!x]*', run_every: 2, run_unit: hours, arrival_window: 60}"): {
			`"folder":"/in"`, `"every":"7200s"`, `"pattern":"[^x]*"`, `"settle":"2s"`, `"expect_every":"60s"`, `"input":"item"`, "left 0",
		},
		fmt.Sprintf(server, "{name: a, service: s}, 7"):                                 {"e.yaml:1 its connection was skipped: it has no directory", "left 4"},
		fmt.Sprintf(server, "{name: a, directory: /in, service: s, on_success: shred}"): {"on_success is unknown"},
		fmt.Sprintf(server, "{name: a, directory: /in, service: native}"):               {"parsed according to its extension"},
		fmt.Sprintf(channel, "source_type: ftp, ftp_source_id: 4, pickup_from_list: [/a, /b], service_list: [s]"): {
			`c.2 {"ftp":{"folder":"/b"}`, `"after":"keep"`, `"zato":{"directory":"/b","input":"event","name":"c"}`, "left 0",
		},
		fmt.Sprintf(channel, "source_type: sftp, sftp_source_name: f, pickup_from_list: /a, service_list: [s]"): {"its connection is not in the files"},
		fmt.Sprintf(channel, `pickup_from_list: /a, service_list_json: '["s", "native"]'`):                      {"it has 2 services"},
		fmt.Sprintf(channel, "pickup_from_list: /a, is_hot_deploy: true"):                                       {"it deploys code"},
		fmt.Sprintf(channel, "pickup_from_list: /a, service_list: s, should_read_on_pickup: true, should_parse_on_pickup: true, parse_with: 'py:own.parse'"): {
			"its parser py:own.parse is not supported",
		},
	} {
		wantConverted(t, text, nil, wanted)
	}
}

// wantConverted checks the report and the definitions of a file. A text that starts with ! must not occur.
func wantConverted(t *testing.T, text string, code *zato.Code, wanted []string) {
	t.Helper()
	in := &zato.Input{}
	if err := in.Read("e.yaml", []byte(text), nil); err != nil {
		t.Fatal(err)
	}
	result, err := zato.Convert(in, zato.Config{Code: code, Current: []odb.Definition{
		{Kind: "service", Name: "s", Spec: []byte(`{"engine":"python"}`)}, {Kind: "service", Name: "native", Spec: []byte("{}")},
	}})
	if err != nil {
		t.Fatal(err)
	}
	got := []string{fmt.Sprint("left ", result.Report.Counts.Left)}
	for _, o := range result.Report.Objects {
		got = append(got, fmt.Sprintf("%s %s %v", o.Place, o.Reason, o.Notes))
	}
	for _, d := range result.Documents {
		got = append(got, d.Name+" "+string(d.Spec))
	}
	for _, want := range wanted {
		part, absent := strings.CutPrefix(want, "!")
		if all := strings.Join(got, "\n"); strings.Contains(all, part) == absent {
			t.Errorf("%s: want %s\n%s", text, want, all)
		}
	}
}
