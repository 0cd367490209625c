package sdktest_test

import (
	"encoding/json"
	"testing"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/sdk/sdktest"
)

func TestHL7CallHasTheExactMessage(t *testing.T) {
	t.Parallel()
	const text = "MSH|^~\\&|\\X41\\||"
	parsed, _ := hl7.Parse(text)
	for _, message := range []any{text, parsed} {
		var fake sdktest.TCP
		args, _ := json.Marshal(map[string]any{"connection": "lab", "message": message})
		if _, err := fake.Fakes()["tcp.hl7"](t.Context(), nil, args); err != nil {
			t.Fatal(err)
		}
		sent, err := fake.Hl7Calls()[0].Parsed()
		if got, _ := sent.Encode(""); string(got) != text {
			t.Errorf("got %q, %v; want %q", got, err, text)
		}
	}
}
