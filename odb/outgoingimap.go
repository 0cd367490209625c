package odb

// IMAPConnection holds the settings of an outgoing connection of type imap.
type IMAPConnection struct {
	Auth string `json:"auth" title:"Authentication" help:"auto: XOAUTH2 if security is set, otherwise PLAIN if the server offers it, or else the LOGIN command; any other value selects that mechanism." enum:"auto,plain,login,xoauth2" default:"auto" class:"site"`
}

func (s *OutgoingSpec) validateIMAP(f *Faults) {
	s.validateServer(f, true)
	s.validateMailLogin(f, "/imap/auth", s.IMAP.Auth)
}
