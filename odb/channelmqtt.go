package odb

// MQTTSource holds the settings of a channel with the transport mqtt.
type MQTTSource struct{}

func (s *ChannelSpec) validateMQTT(*Faults) {}
