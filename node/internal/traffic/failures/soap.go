package failures

import (
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// setSOAPInput sets the service and input of a call from a SOAP envelope that was originally rejected
// before it reached a service.
func (s *Sender) setSOAPInput(c *service.Call, spec *odb.ChannelSpec, envelope []byte, contentType string) error {
	err := soap.Rebuild(c, spec, envelope, contentType, func(name string) json.RawMessage {
		info, _ := s.Services.Get(name)
		return info.Input
	})
	if err != nil {
		return service.Errorf(http.StatusBadRequest, "invalid_body", "%v", err)
	}
	return nil
}
