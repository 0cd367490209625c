package odb

// KafkaConnection holds the settings of an outgoing connection of type kafka.
type KafkaConnection struct{}

func (s *OutgoingSpec) validateKafka(*Faults) {}
