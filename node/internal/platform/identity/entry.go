package identity

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
)

// ErrLockedOut postpones a renewal. It does not end the sign-in, because anyone can cause a lockout.
var ErrLockedOut = errors.New("the account is locked out in the directory; the sign-in is renewed when it is unlocked")

const (
	// userAttributes are those of Active Directory, and of OpenLDAP with its password policy overlay.
	userAttributes = "uid sAMAccountName entryUUID objectGUID objectSid primaryGroupID userAccountControl " + computedFlags +
		" accountExpires pwdLastSet pwdChangedTime pwdAccountLockedTime"
	computedFlags = "msDS-User-Account-Control-Computed"

	flagDisabled        = 0x2      // in userAccountControl
	flagLockedOut       = 0x10     // in computedFlags
	flagPasswordExpired = 0x800000 // in computedFlags

	lockedPermanently = "000001010000Z" // as pwdAccountLockedTime
)

// entry is one result of ldap.search.
type entry struct {
	DN         string              `json:"dn"`
	Attributes map[string][]string `json:"attributes"`
	Binary     map[string][][]byte `json:"binary"`
}

// value returns the first value of an attribute; a binary one in hexadecimal.
func (e entry) value(attribute string) string {
	for name, values := range e.Attributes {
		if strings.EqualFold(name, attribute) && len(values) > 0 {
			return values[0]
		}
	}
	for name, values := range e.Binary {
		if strings.EqualFold(name, attribute) && len(values) > 0 {
			return hex.EncodeToString(values[0])
		}
	}
	return ""
}

// number returns 0 for a missing attribute.
func (e entry) number(attribute string) int64 {
	n, _ := strconv.ParseInt(e.value(attribute), 10, 64)
	return n
}

func (e entry) hasFlag(attribute string, flag int64) bool { return e.number(attribute)&flag != 0 }

// fileTime converts a time of Active Directory, which counts 100 ns since 1601.
func fileTime(ticks int64) time.Time { return time.Unix(ticks/1e7-11_644_473_600, 0) }

// denial returns why the account can no longer sign in, or "".
func (e entry) denial(now time.Time) string {
	switch expires := e.number("accountExpires"); {
	case e.hasFlag("userAccountControl", flagDisabled), e.value("pwdAccountLockedTime") == lockedPermanently:
		return "the account is disabled"
	case expires > 0 && !now.Before(fileTime(expires)):
		return "the account has expired"
	case e.hasFlag(computedFlags, flagPasswordExpired):
		return "the password has expired or must be changed"
	}
	return ""
}

func (e entry) lockedOut() bool {
	return e.hasFlag(computedFlags, flagLockedOut) || e.value("pwdAccountLockedTime") != ""
}

// passwordVersion changes with the password. It is empty if the directory does not record that.
func (e entry) passwordVersion() string {
	return cmp.Or(e.value("pwdLastSet"), e.value("pwdChangedTime"))
}

// passwordChanged compares times if the grant is from a release that did not record the version.
func (e entry) passwordChanged(g grant) bool {
	if g.Password != nil {
		return *g.Password != e.passwordVersion()
	}
	changed, err := time.Parse("20060102150405Z0700", e.value("pwdChangedTime"))
	if err != nil {
		changed = fileTime(e.number("pwdLastSet"))
	}
	return changed.After(g.confirmed.Add(clockSkew))
}

// primaryGroupFilter returns "" unless the entry has a primary group. That group's SID is the user's, with
// primaryGroupID as its last part.
func (e entry) primaryGroupFilter() string {
	sid, err := hex.DecodeString(e.value("objectSid"))
	if err != nil || len(sid) < 12 || e.number("primaryGroupID") <= 0 {
		return ""
	}
	binary.LittleEndian.PutUint32(sid[len(sid)-4:], uint32(e.number("primaryGroupID")))
	var escaped strings.Builder
	for _, b := range sid {
		fmt.Fprintf(&escaped, `\%02x`, b)
	}
	return "(objectSid=" + escaped.String() + ")"
}

func (e entry) describe() []base.IdentityClaim {
	all := claims{"dn": e.DN}
	for name := range strings.FieldsSeq(userAttributes) {
		if value := e.value(name); value != "" {
			all[name] = value
		}
	}
	return all.describe("directory")
}
