package smb

import (
	"path"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	smbShare       = message.Template{Code: "smb_share", Text: "must be the name of a share"}
	smbGuest       = message.Template{Code: "smb_guest", Text: "is required; for guest access, set it to guest and smb.protection to none"}
	smbDomainTwice = message.Template{Code: "smb_domain_twice", Text: "cannot be used with a user name that contains a domain"}
)

// Descriptor implements [connector.Describer].
func (Connector) Descriptor() connector.Descriptor {
	return connector.Descriptor{
		Title: "SMB", Settings: settings{}, Validate: validate,
		Shared: []string{"host", "port", "username", "password", "allow", "timeout", "connect_timeout", "upload"},
	}
}

type settings struct {
	Share      string `json:"share" title:"Share" help:"Name of the share, without the server. DFS namespaces are not supported." required:"true" example:"archive" class:"site"`
	Folder     string `json:"folder" title:"Folder" help:"Existing folder in the share that all paths are relative to. By default, the whole share." example:"orders/in" class:"site"`
	Domain     string `json:"domain" title:"Domain" help:"Windows domain of the user. By default, the one in the user name, or else the server's." example:"ACME" class:"site"`
	Protection string `json:"protection" title:"Required protection" help:"The connection fails unless it has this protection. The server decides whether it is encrypted. signing: messages are signed or encrypted; encryption: messages are encrypted; none: unprotected sessions, such as those of guests, are also accepted." enum:"signing,encryption,none" default:"signing" class:"site"`
}

// root returns the folder with slashes; empty for the whole share.
func (s *settings) root() string {
	return strings.Trim(path.Clean("/"+strings.ReplaceAll(s.Folder, `\`, "/")), "/")
}

func validate(spec *odb.OutgoingSpec) (f odb.Faults) {
	s := connector.SettingsOf[settings](spec.Settings)
	if strings.ContainsAny(s.Share, "/\\\x00\r\n") {
		f.Report("/smb/share", smbShare.New().Extended(", got %q; put the server in host and the path in smb.folder", s.Share))
	}
	for element := range strings.FieldsFuncSeq(s.Folder, func(r rune) bool { return r == '/' || r == '\\' }) {
		if element != "." && !validName(element) {
			f.Report("/smb/folder", invalid.Syntax.New("subject", "a path in the share", "example", "orders/in").Extended(", got %q", s.Folder))
			break
		}
	}
	switch {
	case spec.Username == "":
		f.Report("/username", smbGuest.New())
	case strings.Contains(spec.Username, `\`) && s.Domain != "":
		f.Report("/smb/domain", smbDomainTwice.New())
	}
	return f
}
