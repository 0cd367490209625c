package odb

// MQTTConnection holds the settings of an outgoing connection of type mqtt.
type MQTTConnection struct{}

func (s *OutgoingSpec) validateMQTT(*Faults) {}
