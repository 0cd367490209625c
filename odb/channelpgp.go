package odb

import "signalbox.internal/odb/message"

var pgpNeedsBody = message.Template{
	Code: "pgp_needs_body",
	Text: "cannot be none with pgp.decrypt or pgp.verify, because the service would read the unchecked file; use blob",
}

// PGPRules say which OpenPGP protection a file channel requires.
type PGPRules struct {
	Decrypt []string `json:"decrypt" title:"Decrypt with" help:"Security definitions of type pgp with your private keys. Each file must be encrypted for one of them." ref:"security" types:"pgp" class:"portable"`
	Verify  []string `json:"verify" title:"Require a signature by" help:"Security definitions of type pgp with the sender's public keys. Each file must contain a valid signature by one of them. If empty, the sender is not checked." ref:"security" types:"pgp" class:"portable"`
}

// Enabled reports whether the channel's files are OpenPGP messages.
func (r *PGPRules) Enabled() bool { return len(r.Decrypt)+len(r.Verify) > 0 }

func (s *ChannelSpec) validatePGP(f *Faults) {
	if s.Body == "none" && s.PGP.Enabled() {
		f.Report("/body", pgpNeedsBody.New())
	}
}
