package odb

import (
	"slices"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	sftpHostKey = message.Template{
		Code: "sftp_host_key",
		Text: "must be fingerprints that start with SHA256:, as ssh-keygen -l prints them; leave it empty to see the server's in the connection test",
	}
	remoteFolderSyntax = message.Template{Code: "remote_folder_syntax", Text: "must be a path such as orders/in, without .. or line breaks"}
)

// SFTPConnection holds the settings of an outgoing connection of type sftp.
type SFTPConnection struct {
	Folder     string `json:"folder" title:"Folder" help:"Existing folder on the server that all paths are relative to. A relative path starts at the user's home folder." default:"." example:"/out" class:"site"`
	HostKey    string `json:"host_key" title:"Host key fingerprints" help:"SHA256 fingerprints of the accepted host keys, separated by commas. Any other key is rejected, and the connection test shows its fingerprint." example:"SHA256:4k1…" class:"site"`
	PrivateKey Secret `json:"private_key" title:"Private key" help:"The user's private key, in OpenSSH or PEM format. It can be combined with a password if the server requires both." class:"site"`
	Passphrase Secret `json:"passphrase" title:"Passphrase" help:"Passphrase of an encrypted private key." class:"site"`
	Legacy     bool   `json:"legacy" title:"Legacy algorithms" help:"Also offer weak algorithms that old servers require, such as CBC ciphers, SHA-1 key exchange, and ssh-rsa and ssh-dss host keys." advanced:"true" class:"site"`
}

// Fingerprints returns the entries of HostKey, without base64 padding.
func (c *SFTPConnection) Fingerprints() []string {
	all := strings.Fields(strings.ReplaceAll(c.HostKey, ",", " "))
	for i := range all {
		all[i] = strings.TrimRight(all[i], "=")
	}
	return all
}

func (s *OutgoingSpec) validateSFTP(f *Faults) {
	s.validateServer(f, false)
	validateRemoteFolder(f, "/sftp/folder", s.SFTP.Folder)
	if s.Username == "" {
		f.Report("/username", invalid.Required.New())
	}
	if slices.ContainsFunc(s.SFTP.Fingerprints(), func(p string) bool { return !strings.HasPrefix(p, "SHA256:") }) {
		f.Report("/sftp/host_key", sftpHostKey.New())
	}
	if !s.SFTP.Passphrase.IsZero() && s.SFTP.PrivateKey.IsZero() {
		f.Report("/sftp/passphrase", invalid.Requires.New("other", "sftp.private_key"))
	}
}

// validateRemoteFolder checks the base folder of a file server or bucket.
func validateRemoteFolder(f *Faults, pointer, folder string) {
	if strings.ContainsAny(folder, "\x00\r\n") || slices.Contains(strings.Split(folder, "/"), "..") {
		f.Report(pointer, remoteFolderSyntax.New().Extended(", got %q", folder))
	}
}
