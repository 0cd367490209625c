package ldap

import (
	"fmt"
	"regexp"

	goldap "github.com/go-ldap/ldap/v3"
)

const maxControls = 16

var numericOID = regexp.MustCompile(`^\d+(\.\d+)+$`)

type control struct {
	OID      string `json:"oid" help:"The control's type, such as 1.2.840.113556.1.4.2064." required:"true"`
	Value    []byte `json:"base64,omitempty" help:"The control's value in BER, if it has one."`
	Optional bool   `json:"optional,omitempty" help:"Let a server ignore the control if it does not support it. By default, the search then fails."`
}

// showDeleted is critical, because a server that ignored it would return too few entries.
func showDeleted() goldap.Control {
	return goldap.NewControlString(goldap.ControlTypeMicrosoftShowDeleted, true, "")
}

// controls returns the request controls of a search, except paging.
func (a *searchArgs) controls() (list []goldap.Control, err error) {
	if len(a.Controls) > maxControls {
		return nil, fmt.Errorf("a search can have at most %d controls", maxControls)
	}
	if a.ShowDeleted {
		list = append(list, showDeleted())
	}
	for i, c := range a.Controls {
		switch {
		case !numericOID.MatchString(c.OID):
			return nil, fmt.Errorf("control %d needs a numeric oid such as 1.2.840.113556.1.4.2064", i+1)
		case c.OID == goldap.ControlTypePaging:
			return nil, fmt.Errorf("control %d is the paging control, which every search has; set ldap.page_size instead", i+1)
		case c.OID == goldap.ControlTypeDirSync:
			return nil, fmt.Errorf("control %d is DirSync; call dirSync instead, which returns the cookie", i+1)
		}
		list = append(list, goldap.NewControlString(c.OID, !c.Optional, string(c.Value)))
	}
	return list, nil
}
