package sdktest

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// SOAP returns a fake for the operation "soap.call". respond returns the body of the response, or
// an error such as that of [SOAPFault].
func SOAP(respond func(connection string, r sdk.SOAPRequest) (body any, err error)) service.Operation {
	return func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
		var args struct {
			Connection string `json:"connection"`
			sdk.SOAPRequest
		}
		if err := json.Unmarshal(raw, &args); err != nil {
			return nil, err
		}
		body, err := respond(args.Connection, args.SOAPRequest)
		if err != nil {
			return nil, err
		}
		return map[string]any{"status": http.StatusOK, "body": body, "headers": map[string]any{}}, nil
	}
}

// SOAPFault returns the error that a node returns for a fault.
func SOAPFault(f sdk.SOAPFault) error {
	e := service.Errorf(http.StatusBadGateway, service.CodeOutgoing, "SOAP fault %s: %s", f.Code, f.Message)
	details := map[string]any{"sent": true, "status": http.StatusInternalServerError, "fault": f}
	if class, _, _ := strings.Cut(f.Code, "."); f.Declared || class == "Client" || class == "Sender" {
		details["rejected"] = true
	}
	e.Details = details
	return e
}
