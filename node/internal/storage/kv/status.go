package kv

import "signalbox.internal/node/wire/statusapi"

// Status returns [Store.State] in the form of the admin API.
func (s *Store) Status() *statusapi.Part {
	state := s.State()
	part := &statusapi.Part{Kind: state.Kind, Where: state.Location, State: "up", Since: state.Since}
	if state.Err != nil {
		part.State, part.Error = "down", state.Err.Error()
	}
	return part
}
