package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestQueuedChannels(t *testing.T) {
	const async = `"path":"/a","async":true,`
	for spec, want := range map[string]string{
		`"transport":"topic","topic":{"name":"orders"}`:                                                      "",
		async + `"attempts":9,"backoff":"2s","max_in_flight":4,"max_wait":"1h","topic":{"max_messages":100}`: "",

		`"transport":"topic"`:                                    "/topic/name",
		`"transport":"topic","topic":{"name":"a/b"}`:             "invalid character",
		`"transport":"topic","topic":{"name":"a"},"body":"xml"`:  "must be auto or json",
		`"transport":"topic","topic":{"name":"a","max_bytes":0}`: "greater than 0",
		`"transport":"topic","topic":{"name":"a"},"async":true`:  "applies only when transport is http",
		`"path":"/a","attempts":5`:                               "or when async is true",
		`"path":"/a","async":false,"topic":{}`:                   "or when async is true",
		async + `"topic":{"name":"a"}`:                           "ctx.publish",
		async + `"body":"blob"`:                                  "cannot be combined with async",
		async + `"multipart":true`:                               "cannot be combined with async",
		async + `"pass_authorization":true`:                      "credentials are not stored",
		async + `"status":201`:                                   "always 202",
		async + `"max_body":"5MiB"`:                              "at most 4MiB",
	} {
		decoded, err := odb.Decode("channel", []byte(`{"service":"s",`+spec+`}`))
		if want == "" && (err != nil || !decoded.(*odb.ChannelSpec).Queued() || decoded.(*odb.ChannelSpec).Topic.MaxBytes == 0) {
			t.Errorf("%s: got %+v, %v; want a queued channel with default limits", spec, decoded, err)
		}
		if want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %v, want an error with %q", spec, err, want)
		}
	}
}
