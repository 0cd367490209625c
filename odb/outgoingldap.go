package odb

// LDAPConnection holds the settings of an outgoing connection of type ldap.
type LDAPConnection struct{}

func (s *OutgoingSpec) validateLDAP(*Faults) {}
