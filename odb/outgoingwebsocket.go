package odb

// WebSocketConnection holds the settings of an outgoing connection of type websocket.
type WebSocketConnection struct{}

func (s *OutgoingSpec) validateWebSocket(*Faults) {}
