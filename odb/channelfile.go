package odb

import (
	"path"
	"strings"
)

// FileRules say which files a channel takes from its connection, and what becomes of them.
type FileRules struct {
	Pattern string   `json:"pattern" title:"File name pattern" help:"Which files to pick up, ignoring case: * matches any characters, ? matches one, and [a-c] matches one in the range. Names that start with a dot or end in .part, .tmp, .filepart or .crdownload are always ignored." default:"*" example:"ORD*.csv"`
	Settle  Duration `json:"settle" title:"Settle time" help:"A file is picked up once its size and modification time have not changed for this long, so the writer must not pause for longer. Use 0s if the sender writes to a temporary name and renames the finished file." default:"10s"`
	Every   Duration `json:"every" title:"Poll interval" help:"How often the folder is scanned." default:"5s"`
	Charset string   `json:"charset" title:"Character set" help:"Encoding of files that do not declare their own. Defaults to UTF-8." example:"windows-1252"`
	After   string   `json:"after" title:"After processing" help:"What happens to a file after the service has processed it. move: move it to a dated subfolder of the done folder; delete: delete it." enum:"move,delete" default:"move"`
}

// Validate implements [Spec].
func (r *FileRules) Validate() Faults {
	var f Faults
	if _, err := path.Match(r.Pattern, ""); err != nil || r.Pattern == "" || strings.Contains(r.Pattern, "/") {
		f.Add("/pattern", "must be a file name pattern such as *.csv, got %q", r.Pattern)
	}
	if r.Every == 0 {
		f.Add("/every", "must be greater than 0")
	}
	if strings.ContainsAny(r.Charset, "; \"\t") {
		f.Add("/charset", "must be a character set such as windows-1252, got %q", r.Charset)
	}
	return f
}
