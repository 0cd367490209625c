package secondfactor

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"math/bits"
	"strings"
)

// statePrefix starts a password column that holds more than a hash. Its "$" matters: older releases
// ignore whatever precedes the first one, and would otherwise accept the password alone.
const statePrefix = "totp1 $"

// stateFormat follows the prefix: required, generation, lastStep, usedCodes, encrypted ("-" if none), Hash.
const stateFormat = "%t %s %d %d %s %s"

// State is the content of an account's password column.
type State struct {
	Hash string // of the password; empty if the account has none

	required   bool
	generation string // random; replaced to end the sign-ins that were obtained before
	lastStep   int64  // time step of the last accepted code
	usedCodes  uint16 // one bit per recovery code
	encrypted  []byte // the secrets; nil if not enrolled
}

// Parse reads a password column. A malformed state becomes a Hash that matches no password.
func Parse(column string) State {
	rest, ok := strings.CutPrefix(column, statePrefix)
	if !ok {
		return State{Hash: column}
	}
	var s State
	var encrypted string
	_, err := fmt.Sscanf(rest, stateFormat, &s.required, &s.generation, &s.lastStep, &s.usedCodes, &encrypted, &s.Hash)
	if err == nil && encrypted != "-" {
		s.encrypted, err = base64.RawStdEncoding.DecodeString(encrypted)
	}
	if err != nil {
		return State{Hash: column}
	}
	return s
}

// Column returns the text to store. Without a password or a second factor, it is just the Hash.
func (s State) Column() string {
	if s.Hash == "" || !s.Active() {
		return s.Hash
	}
	encrypted := "-"
	if s.Enrolled() {
		encrypted = base64.RawStdEncoding.EncodeToString(s.encrypted)
	}
	return statePrefix + fmt.Sprintf(stateFormat, s.required, s.generation, s.lastStep, s.usedCodes, encrypted, s.Hash)
}

// Enrolled reports whether the account has a second factor.
func (s State) Enrolled() bool { return len(s.encrypted) > 0 }

// Required reports whether an administrator requires a second factor.
func (s State) Required() bool { return s.required }

// Active reports whether the password alone is insufficient.
func (s State) Active() bool { return s.required || s.Enrolled() }

// RecoveryCodes returns the number of unused recovery codes.
func (s State) RecoveryCodes() int {
	if !s.Enrolled() {
		return 0
	}
	return recoveryCodes - bits.OnesCount16(s.usedCodes)
}

// Version identifies the credentials that a sign-in was obtained with. It changes with the password and
// with the second factor, but not when a code is used or the secrets are re-encrypted.
func (s State) Version() string {
	if !s.Active() {
		return s.Hash
	}
	return s.Hash + " " + s.generation
}

// Require sets whether the account must have a second factor.
func (s *State) Require(required bool) {
	if required && !s.Active() {
		s.Reset()
	}
	s.required = required
}

// Reset removes the second factor and retains the requirement.
func (s *State) Reset() {
	*s = State{Hash: s.Hash, required: s.required, generation: rand.Text()[:12]}
}
