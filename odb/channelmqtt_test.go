package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

// settingsCases maps a spec to a part of its validation error; "" if it is valid.
type settingsCases map[string]string

func (cases settingsCases) check(t *testing.T, kind, common string) {
	t.Helper()
	for spec, want := range cases {
		_, err := odb.Decode(kind, []byte("{"+common+","+spec+"}"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", spec, err, want)
		}
	}
}

func TestMQTTSettings(t *testing.T) {
	settingsCases{
		`"mqtt":{"version":3}`:                            "",
		`"mqtt":{"version":4}`:                            "or 3 for MQTT 3.1.1",
		`"mqtt":{"keep_alive":"500ms"}`:                   "between 1s and 18h",
		`"tls":{"mode":"starttls"}`:                       "no STARTTLS",
		`"mqtt":{"version":3},"password":{"ref":"env:P"}`: "required with a password",
	}.check(t, "outgoing", `"type":"mqtt","host":"broker"`)
	settingsCases{
		`"mqtt":{"topics":["#","+/a/+","$SYS/#","a//b"]}`: "",
		`"mqtt":{"topics":[]}`:                            "topics is required",
		`"mqtt":{"topics":["a/#/b"]}`:                     "# comes last",
		`"mqtt":{"topics":["a+"]}`:                        "whole level",
		`"mqtt":{"topics":["a\n"]}`:                       "topic filter",
		`"mqtt":{"topics":["a","a"]}`:                     "listed twice",
		`"mqtt":{"topics":["$share/g/a"]}`:                "shared_group",
		`"mqtt":{"topics":["a"],"shared_group":"g/h"}`:    "without /",
		`"mqtt":{"topics":["a"],"session":"0s"}`:          "at least 1s",
	}.check(t, "channel", `"transport":"mqtt","connection":"c","service":"s"`)
	settingsCases{
		`"readings":{"buffer":"disk"},"body":"binary"`:             "",
		`"readings":{"buffer":"disk","batch":"10s"}`:               "",
		`"readings":{"buffer":"memory","batch":"10s"}`:             "requires readings.buffer=disk",
		`"readings":{"buffer":"disk","batch":"10s"},"body":"text"`: "must be auto or json",
		`"readings":{"values":{"t":{"scale":2}}}`:                  "does not apply to MQTT",
	}.check(t, "channel", `"transport":"mqtt","connection":"c","service":"s","mqtt":{"topics":["a"]}`)
}
