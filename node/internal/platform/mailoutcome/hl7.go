package mailoutcome

import "signalbox.internal/node/service"

// UnknownHL7 is [Unknown] for an HL7 message.
func UnknownHL7(connection string) *service.Error {
	e := Unknown(connection)
	e.Message = connection + ": " + unacknowledged + "; check there, then settle or release the unknown outcome"
	return e
}
