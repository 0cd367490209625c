package sdk_test

import (
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

func TestSOAPCall(t *testing.T) {
	type request struct {
		Operation string `json:"operation"`
	}
	type result struct {
		ID    int64  `json:"id"`
		Fault string `json:"fault"`
	}
	s, err := sdk.Func("soap.user", func(c *sdk.Ctx, in *request) (*result, error) {
		var out result
		_, err := c.SOAPCall("erp", sdk.SOAPRequest{Operation: in.Operation}, &out)
		if f := sdk.SOAPFaultOf(err); f != nil {
			return &result{Fault: f.Code}, nil
		}
		return &out, err
	})
	if err != nil {
		t.Fatal(err)
	}
	kit := sdktest.New(t, sdktest.Fakes{"soap.call": sdktest.SOAP(func(connection string, r sdk.SOAPRequest) (any, error) {
		if connection != "erp" || r.Operation != "Get" {
			return nil, sdktest.SOAPFault(sdk.SOAPFault{Code: "Client"})
		}
		return map[string]any{"id": "9223372036854775807"}, nil // as a node returns a large xs:long
	})}, s)
	for operation, want := range map[string]result{"Get": {ID: 1<<63 - 1}, "Other": {Fault: "Client"}} {
		var got result
		if err := kit.Invoke("soap.user", request{operation}, &got); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", operation, got, err, want)
		}
	}
}
