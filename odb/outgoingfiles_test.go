package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestRemoteFileSettings(t *testing.T) {
	const (
		sftp    = `outgoing {"type":"sftp","host":"sftp.example.com","username":"orders","sftp":`
		channel = `channel {"transport":"file","connection":"c","service":"s","file":`
	)
	for definition, field := range map[string]string{
		sftp + `{"private_key":"…","host_key":"SHA256:…","folder":"/out"}}`:              "",
		sftp + `{"host_key":"SHA256:a, MD5:b"}}`:                                         "host_key",
		sftp + `{"passphrase":"x"}}`:                                                     "passphrase",
		sftp + `{"folder":"a/../.."}}`:                                                   "folder",
		`outgoing {"type":"sftp","host":"h"}`:                                            "username",
		`outgoing {"type":"ftp","host":"h","tls":{"mode":"starttls"}}`:                   "",
		`outgoing {"type":"ftp","host":"h","username":"a\r\nb"}`:                         "username",
		`outgoing {"type":"s3","host":"h","s3":{"bucket":"orders"}}`:                     "",
		`outgoing {"type":"s3","host":"h"}`:                                              "bucket",
		`outgoing {"type":"s3","host":"h","s3":{"bucket":"s3://orders"}}`:                "bucket",
		channel + `{"done_file":"ready.{stem}","after":"keep"}}`:                         "",
		channel + `{"done_file":"{name}"}}`:                                              "done_file",
		channel + `{"done_file":"ready"}}`:                                               "done_file",
		channel + `{"done_file":"../{name}"}}`:                                           "done_file",
		channel + `{"after":"keep","batch":1,"bad_records":"reject"}}`:                   "bad_records",
		channel + `{"after":"delete","in_place":true}}`:                                  "",
		channel + `{"in_place":true}}`:                                                   "in_place",
		sftp + `{},"upload":{"temporary_name":"{name}.tmp"},"proxy":{"url":"http://p"}}`: "",
		sftp + `{},"upload":{"temporary_name":"{name}"}}`:                                "temporary_name",
		sftp + `{},"upload":{"temporary_name":"upload.tmp"}}`:                            "temporary_name",
		sftp + `{},"upload":{"temporary_name":"../{name}"}}`:                             "temporary_name",
		sftp + `{},"upload":{"temporary_name":"{name}.tmp","direct":true}}`:              "temporary_name",
		`outgoing {"type":"s3","host":"h","s3":{"bucket":"b","kms_key":"k"}}`:            "kms_key",
		`outgoing {"type":"s3","host":"h","s3":{"bucket":"b","session_token":"t"}}`:      "session_token",
	} {
		kind, spec, _ := strings.Cut(definition, " ")
		if _, err := odb.Decode(kind, []byte(spec)); (err == nil) != (field == "") || err != nil && !strings.Contains(err.Error(), field) {
			t.Errorf("%s: %v, want an error for %q", definition, err, field)
		}
	}
}
