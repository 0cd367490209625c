package deploy

import (
	"maps"
	"path"
	"regexp"
)

var enmasseName = regexp.MustCompile(`(?i)(enmasse|zato-export|odb_config).*\.(ya?ml|json)$`)

// IsEnmasse reports whether a file of a package is an export of Zato's configuration.
func IsEnmasse(file string) bool { return enmasseName.MatchString(file) }

// isUserConfig reports whether Zato services read a file of a package as self.user_config.
func isUserConfig(file string) bool {
	dir, ext := path.Base(path.Dir(file)), path.Ext(file)
	return (dir == "user-conf" || dir == "user_conf") && (ext == ".conf" || ext == ".ini")
}

// IsConfidential reports whether a file of a package is configuration of Zato, which usually contains passwords.
// A new version does not store such a file. A stored version that has one must not show it to anyone.
func IsConfidential(file string) bool {
	return IsEnmasse(file) || isUserConfig(file) || path.Base(file) == "env.ini"
}

// PublicFiles returns a copy of files without the confidential ones.
func PublicFiles(files map[string][]byte) map[string][]byte {
	public := maps.Clone(files)
	maps.DeleteFunc(public, func(file string, _ []byte) bool { return IsConfidential(file) })
	return public
}

// storedFiles returns the files that make up the version, and that its services can read.
func (s *Source) storedFiles() map[string][]byte {
	if s.stored {
		return s.Files
	}
	return PublicFiles(s.Files)
}
