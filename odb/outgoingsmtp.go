package odb

// SMTPConnection holds the settings of an outgoing connection of type smtp.
type SMTPConnection struct{}

func (s *OutgoingSpec) validateSMTP(*Faults) {}
