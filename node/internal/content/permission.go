// Package content defines the one permission to read or search what messages contain.
package content

import "signalbox.internal/odb"

// Permission allows reading and searching content. Every function that returns or matches content
// requires one from its caller. The zero value denies.
type Permission struct {
	granted bool
}

// For returns the permission of a role, given the setting messages.read_role.
func For(role, readRole odb.Role) Permission {
	return Permission{granted: role.Includes(readRole)}
}

// Granted reports whether content may be read and searched.
func (p Permission) Granted() bool { return p.granted }

// Require returns an error of the kind [odb.Denied] for the operation op, unless p grants access.
func (p Permission) Require(op string) error {
	if p.granted {
		return nil
	}
	return odb.Errorf(odb.Denied, op, "", "this needs the permission to read message content; see the setting messages.read_role")
}
