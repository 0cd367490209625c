package feature

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

// An older release would consume all keys under the lease of partition 0.
func TestOnlySeveralPartitionsAreGated(t *testing.T) {
	for fields, want := range map[string]bool{
		`"transport":"topic","topic":{"name":"t"}`:                false,
		`"transport":"topic","topic":{"name":"t","partitions":1}`: false,
		`"transport":"topic","topic":{"name":"t","partitions":2}`: true,
		`"path":"/a","async":true`:                                false,
		`"path":"/a","async":true,"topic":{"partitions":2}`:       true,
	} {
		spec, err := odb.Decode("channel", []byte(`{"service":"s",`+fields+`}`))
		if err != nil {
			t.Fatal(err)
		}
		stored, err := odb.Encode(spec)
		gated := slices.Contains(featuresUsedBy(change("channel", string(stored))).names(), "channel field topic.partitions")
		if err != nil || gated != want || strings.Contains(string(stored), "partitions") != want {
			t.Errorf("%s is stored as %s (%v); gated is %t, want %t", fields, stored, err, gated, want)
		}
	}
}
