package odb

import (
	"strconv"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

// KindSecret is the kind of the definitions whose spec is a [SecretSpec].
const KindSecret = "secret"

// maxSecretValue limits the value of a [SecretSpec], in bytes.
const maxSecretValue = 64 << 10

// SecretSpec is a key or token for the services of some packages. The grants cannot be bound to
// variables, because changing a variable would then bypass the admin API's check of new grants.
type SecretSpec struct {
	Value       Secret   `json:"value" title:"Value" help:"The key or token, up to 64KiB. A change applies to the next use." required:"true" multiline:"true" class:"site"`
	Packages    []string `json:"packages" title:"Packages" help:"The packages whose services may use the secret. Anyone who may deploy them can obtain it. Adding one requires the admin role or a new value." literal:"true" class:"portable"`
	Readable    bool     `json:"readable" title:"Readable by code" help:"Lets code read the value with ctx.secret. Otherwise code can only name it, as an HMAC key or as a value that an HTTP connection inserts. Enabling this requires the admin role or a new value." literal:"true" class:"portable"`
	Description string   `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`
}

// Validate checks the package names and the size.
func (s *SecretSpec) Validate() Faults {
	var f Faults
	for i, name := range s.Packages {
		if err := CheckName(name); err != nil {
			f.Report("/packages/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if n := len(s.Value.Clear()); n > maxSecretValue {
		f.Report("/value", invalid.TooManyBytes.New("size", strconv.Itoa(n), "max", strconv.Itoa(maxSecretValue)))
	}
	return f
}
