package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestFileChannels(t *testing.T) {
	t.Parallel()
	const good = `"transport":"file","connection":"inbox","service":"orders.import"`
	for name, tc := range map[string]struct {
		spec string
		want string // in the error; empty: it is good
	}{
		"least":            {good, ""},
		"all":              {good + `,"body":"csv","attempts":3,"backoff":"2s","max_in_flight":4,"file":{"pattern":"ORD*.csv","settle":"0s","every":"1m","charset":"windows-1252","after":"delete"}`, ""},
		"no connection":    {`"transport":"file","service":"s"`, "/connection"},
		"a path":           {good + `,"path":"/a"`, "/path"},
		"files of http":    {`"path":"/a","service":"s","file":{}`, "/file"},
		"bad pattern":      {good + `,"file":{"pattern":"[a"}`, "must be a file name pattern"},
		"pattern of paths": {good + `,"file":{"pattern":"in/*.csv"}`, "must be a file name pattern"},
		"never looked at":  {good + `,"file":{"every":"0s"}`, "must be greater than 0"},
		"short record":     {good + `,"body":"fixed","file":{"columns":"a:4,b:4","record_length":7}`, `the column "b" ends at position 8`},
		"record length":    {good + `,"body":"fixed","file":{"columns":"a:4,b:4","record_length":8,"byte_positions":true}`, ""},
		"length of CSV":    {good + `,"body":"csv","file":{"record_length":8}`, "requires body=fixed"},
		"bytes of CSV":     {good + `,"body":"csv","file":{"byte_positions":true}`, "requires body=fixed"},
		"minimum, whole":   {good + `,"file":{"min_records":1}`, "requires file.batch"},
		"parallel":         {good + `,"file":{"batch":10,"parallel":4}`, ""},
		"parallel, whole":  {good + `,"file":{"parallel":2}`, "requires file.batch"},
		"bad zone":         {good + `,"csv":{"zone":"Berlin"}`, "must be an IANA time zone"},
		"bad charset":      {good + `,"file":{"charset":"utf-8; x"}`, "must be a character set"},
	} {
		spec, err := odb.Decode("channel", []byte("{"+tc.spec+"}"))
		if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q", name, err, tc.want)
		}
		if err == nil && spec.(*odb.ChannelSpec).Claims() != nil {
			t.Errorf("%s: it claims a path", name)
		}
	}
}
