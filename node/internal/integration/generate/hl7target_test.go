package generate

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestHL7TargetProblems(t *testing.T) {
	const relay = "name: a\nsource: {channel: {transport: tcp, tcp: {listen: ':2575'}}, format: hl7}\n"
	target := func(settings string) string { return relay + "targets: [{name: t, connection: c, " + settings + "}]" }
	field := func(text string) string { return target("hl7: {drop: [NK1]}, fields: [" + text + "]") }
	for text, want := range map[string]string{
		"name: a\nsource: {job: {interval: 1h}}\ntargets: [{name: t, connection: c, hl7: {}}]": "hl7_example",

		target("hl7: {}") + "\nsteps: [{group: {by: [PID-3]}}]":                   "hl7_whole",
		target("hl7: {}, each: 'OBX[]'"):                                          "hl7_whole",
		target("hl7: {drop: [MSH]}"):                                              "hl7_segment",
		target("hl7: {on_no_ack: skip}"):                                          "choice",
		target("hl7: {}, example: text"):                                          "invalid",
		target("hl7: {}, example: 'MSH|^~\\&', fields: {to: PID-3, clear: true}"): "hl7_not_in_example",
		target("file: {name: a, format: json, drop: [NK1]}, unchanged: true"):     "inapplicable",
		field("{to: PID.5, clear: true}"):                                         "hl7_path",
		field("{to: 'OBX[].PID-5', clear: true}"):                                 "hl7_path",
		field("{to: MSH-2, clear: true}"):                                         "hl7_delimiters",
		field("{to: NK1-2, clear: true}"):                                         "hl7_dropped",
		field("{to: PID-5}"):                                                      "hl7_value",
		field("{to: PID-5, clear: true, value: PID-6}"):                           "hl7_value",
		field("{to: PID-5, clear: true}, {to: PID-5, value: PID-6}"):              "duplicate",
	} {
		problems := Validate(mustParse(t, text))
		if !slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Code == want && !p.Warning }) {
			t.Errorf("%s: got %+v; want %s", text, problems, want)
		}
	}
}
