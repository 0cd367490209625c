package odb

import (
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var userConfigName = message.Template{Code: "user_config_name", Text: "must be a name of up to 100 bytes, without dots or slashes"}

// KindUserConfig is the kind of the definitions whose spec is a [UserConfigSpec].
const KindUserConfig = "userconfig"

// MaxUserConfig limits the content of a [UserConfigSpec], in bytes.
const MaxUserConfig = 1 << 20

// UserConfigSpec is an INI file that the Zato services of one package read as self.user_config.NAME.
// It is a definition instead of a file of the package, because it often contains passwords.
type UserConfigSpec struct {
	Package     string `json:"package" title:"Package" help:"The package whose Zato services can read the file." required:"true" literal:"true" example:"shop" class:"portable"`
	File        string `json:"file" title:"File name" help:"The NAME in self.user_config.NAME, without an extension." required:"true" literal:"true" example:"settings" class:"portable"`
	Content     Secret `json:"content" title:"Content" help:"The INI text, up to 1MiB. A change applies to the next call." required:"true" multiline:"true" class:"site"`
	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`
}

// Validate checks the names and the size.
func (s *UserConfigSpec) Validate() Faults {
	var f Faults
	if err := CheckName(s.Package); s.Package != "" && err != nil {
		f.Report("/package", message.Of(err))
	}
	if len(s.File) > 100 || strings.ContainsAny(s.File, "./\\\r\n\x00") {
		f.Report("/file", userConfigName.New())
	}
	if n := len(s.Content.Clear()); n > MaxUserConfig {
		f.Report("/content", invalid.TooManyBytes.New("size", strconv.Itoa(n), "max", strconv.Itoa(MaxUserConfig)))
	}
	return f
}

// Claims implements [Claimer].
func (s *UserConfigSpec) Claims() []string {
	return []string{"provides " + s.File + " to package " + s.Package}
}
