package odb

import (
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var noLineBreaks = message.Template{Code: "no_line_breaks", Text: "must not contain line breaks"}

// FTPConnection holds the settings of an outgoing connection of type ftp. tls.mode selects
// implicit TLS (required), explicit TLS (starttls) or none.
type FTPConnection struct {
	Folder  string `json:"folder" title:"Folder" help:"Existing folder on the server that all paths are relative to. A relative path starts at the user's home folder." default:"." example:"/out" class:"site"`
	Charset string `json:"charset" title:"Character set" help:"Encoding of file names on the server. Defaults to UTF-8." example:"windows-1252" advanced:"true" class:"portable"`
	MaxOpen int    `json:"max_open" title:"Max connections" help:"Maximum number of simultaneous logins per node. Further operations wait for a free one." default:"4" min:"1" max:"100" advanced:"true" class:"portable"`
}

func (s *OutgoingSpec) validateFTP(f *Faults) {
	s.validateServer(f, true)
	validateRemoteFolder(f, "/ftp/folder", s.FTP.Folder)
	if strings.ContainsAny(s.Username, "\x00\r\n") {
		f.Report("/username", noLineBreaks.New())
	}
	if strings.ContainsAny(s.FTP.Charset, "; \"\t") {
		f.Report("/ftp/charset", invalid.Syntax.New("subject", "a character set", "example", "windows-1252").Extended(", got %q", s.FTP.Charset))
	}
}
