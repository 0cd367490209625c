package odb

import "strings"

// S3Connection holds the settings of an outgoing connection of type s3.
type S3Connection struct {
	Bucket    string `json:"bucket" title:"Bucket" help:"Name of an existing bucket." required:"true" example:"orders"`
	Prefix    string `json:"prefix" title:"Prefix" help:"Folder in the bucket that all paths are relative to. By default, the whole bucket." example:"partners/acme"`
	Region    string `json:"region" title:"Region" help:"Region of the bucket, which requests are signed for." default:"us-east-1"`
	PathStyle bool   `json:"path_style" title:"Path-style addressing" help:"Address the bucket as HOST/BUCKET. Otherwise it is addressed as BUCKET.HOST." default:"true" advanced:"true"`
}

func (s *OutgoingSpec) validateS3(f *Faults) {
	s.validateServer(f, false)
	validateRemoteFolder(f, "/s3/prefix", s.S3.Prefix)
	if strings.ContainsAny(s.S3.Bucket, "/:?#@ \t\r\n") {
		f.Add("/s3/bucket", "must be a bucket name without a scheme or path, got %q; put the path in s3.prefix", s.S3.Bucket)
	}
	if s.S3.Region == "" || strings.ContainsAny(s.S3.Region, "/, \t\r\n") {
		f.Add("/s3/region", "must be a region such as us-east-1, got %q", s.S3.Region)
	}
	if s.Username == "" && !s.Password.IsZero() {
		f.Add("/username", "is required with a secret access key; set it to the access key ID")
	}
}
