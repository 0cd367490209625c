package odb

import (
	"strings"

	"signalbox.internal/odb/message"
)

var uploadDirect = message.Template{Code: "upload_direct", Text: "cannot be used with upload.direct, which writes under the final name"}

// UploadRules say how files are written to a server.
type UploadRules struct {
	Direct        bool   `json:"direct" title:"Direct upload" help:"For write-only drop boxes: services write files under their final name, and neither they nor the connection test need permission to list, stat or rename. Except on S3, the recipient can see a file before it is complete." class:"portable"`
	TemporaryName string `json:"temporary_name" title:"Temporary name" help:"Name of a file until its upload is complete. {name} stands for the final name and {random} for a unique text. By default, a random name that ends in .part. Listings and channels ignore files whose name has this form." example:"{name}.filepart" show:"type!=s3" class:"portable"`
}

// Validate implements [Spec].
func (r *UploadRules) Validate() Faults {
	var f Faults
	name := r.TemporaryName
	rest := strings.NewReplacer("{name}", "", "{random}", "").Replace(name)
	switch {
	case name == "":
	case r.Direct:
		f.Report("/temporary_name", uploadDirect.New())
	case rest == name || rest == "" || len(name) > 100 || strings.ContainsAny(rest, "/\\{}\x00\r\n"):
		f.Add("/temporary_name", "must be a file name of at most 100 bytes with {name} or {random} and a prefix or suffix, such as {name}.filepart, got %.100q", name)
	}
	return f
}
