package odb

// WebSocketSource holds the settings of a channel with the transport websocket.
type WebSocketSource struct{}

func (s *ChannelSpec) validateWebSocket(*Faults) {}
