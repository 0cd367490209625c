package odb

// KafkaSource holds the settings of a channel with the transport kafka.
type KafkaSource struct{}

func (s *ChannelSpec) validateKafka(*Faults) {}
