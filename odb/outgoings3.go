package odb

import (
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	s3Bucket        = message.Template{Code: "s3_bucket", Text: "must be a bucket name without a scheme or path"}
	s3KmsKey        = message.Template{Code: "s3_kms_key", Text: "must be a key ID or ARN without spaces"}
	s3TemporaryName = message.Template{Code: "s3_temporary_name", Text: "cannot be used with S3, where an object appears only when it is complete"}
	s3TokenAlone    = message.Template{Code: "s3_token_alone", Text: "requires username and password, the access key that it belongs to"}
	s3KeyMissing    = message.Template{Code: "s3_key_missing", Text: "is required with a secret access key; set it to the access key ID"}
)

// S3Connection holds the settings of an outgoing connection of type s3.
type S3Connection struct {
	Bucket    string `json:"bucket" title:"Bucket" help:"Name of an existing bucket." required:"true" example:"orders" class:"site"`
	Prefix    string `json:"prefix" title:"Prefix" help:"Folder in the bucket that all paths are relative to. By default, the whole bucket." example:"partners/acme" class:"site"`
	Region    string `json:"region" title:"Region" help:"Region of the bucket, which requests are signed for. An Amazon host that names a region overrides the default." default:"us-east-1" class:"site"`
	PathStyle bool   `json:"path_style" title:"Path-style addressing" help:"Address the bucket as HOST/BUCKET. Otherwise it is addressed as BUCKET.HOST." default:"true" advanced:"true" class:"site"`

	SessionToken Secret `json:"session_token" title:"Session token" help:"The session token of temporary credentials." advanced:"true" class:"site"`
	Encryption   string `json:"encryption" title:"Server-side encryption" help:"The encryption that writes and moves request. bucket: none, so the bucket's default applies; s3: with keys that S3 manages (SSE-S3); kms: with a KMS key (SSE-KMS)." enum:"bucket,s3,kms" default:"bucket" advanced:"true" class:"site"`
	KMSKey       string `json:"kms_key" title:"KMS key" help:"ID or ARN of the key for encryption with KMS. By default, the account's key for S3." advanced:"true" class:"site"`
}

func (s *OutgoingSpec) validateS3(f *Faults) {
	s.validateServer(f, false)
	validateRemoteFolder(f, "/s3/prefix", s.S3.Prefix)
	if strings.ContainsAny(s.S3.Bucket, "/:?#@ \t\r\n") {
		f.Report("/s3/bucket", s3Bucket.New().Extended(", got %q; put the path in s3.prefix", s.S3.Bucket))
	}
	if s.S3.Region == "" || strings.ContainsAny(s.S3.Region, "/, \t\r\n") {
		f.Report("/s3/region", invalid.Syntax.New("subject", "a region", "example", "us-east-1").Extended(", got %q", s.S3.Region))
	}
	if s.S3.KMSKey != "" && s.S3.Encryption != "kms" {
		f.Report("/s3/kms_key", invalid.Requires.New("other", "s3.encryption=kms"))
	}
	if strings.ContainsAny(s.S3.KMSKey, "\x00 \t\r\n") {
		f.Report("/s3/kms_key", s3KmsKey.New())
	}
	if s.Upload.TemporaryName != "" {
		f.Report("/upload/temporary_name", s3TemporaryName.New())
	}
	if s.Username == "" && !s.S3.SessionToken.IsZero() {
		f.Report("/s3/session_token", s3TokenAlone.New())
	}
	if s.Username == "" && !s.Password.IsZero() {
		f.Report("/username", s3KeyMissing.New())
	}
}
