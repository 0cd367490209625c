package odb

// RedisConnection holds the settings of an outgoing connection of type redis.
type RedisConnection struct{}

func (s *OutgoingSpec) validateRedis(*Faults) {}
