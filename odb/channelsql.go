package odb

// SQLSource holds the settings of a channel with the transport sql.
type SQLSource struct{}

func (s *ChannelSpec) validateSQL(*Faults) {}
