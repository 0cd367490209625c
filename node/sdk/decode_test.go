package sdk_test

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

type readings struct {
	ID    int64           `json:"id,omitempty"`
	Value float64         `json:"value,omitempty"`
	List  []*float64      `json:"list,omitempty"`
	Free  map[string]any  `json:"free,omitempty"`
	Raw   json.RawMessage `json:"raw,omitempty"`
}

// TestGoServicesKeepNumbers: a Go service gets every digit, or refuses the call.
func TestGoServicesKeepNumbers(t *testing.T) {
	t.Parallel()
	var kinds string
	same := mustFunc(t, "same", func(_ *sdk.Ctx, in *readings) (*readings, error) {
		kinds = ""
		for _, name := range []string{"a", "b"} {
			switch in.Free[name].(type) {
			case float64:
				kinds += "float "
			case json.Number:
				kinds += "number "
			}
		}
		return in, nil
	}, sdk.Input(json.RawMessage(`{}`)), sdk.Output(json.RawMessage(`{}`)))
	k := sdktest.New(t, nil, []service.Service{same}...)
	for in, want := range map[string]string{
		`{"id":7205759403792793601,"value":0.1}`:                                         "",
		`{"value":0.10000000000000001}`:                                                  `{"value":0.1}`,
		`{"free":{"a":1.5,"b":7205759403792793601,"c":[{"d":90071992547409.937},null]}}`: "",
		`{"raw":7205759403792793601}`:                                                    "",
		`{"value":90071992547409.937}`:                                                   "/value: 90071992547409.937 has too many digits",
		`{"list":[1,7205759403792793601]}`:                                               "/list/1: ",
		`{"VALUE":7205759403792793601}`:                                                  "/VALUE: ",
		`{"id":72057594037927936010}`:                                                    "id of type int64",
	} {
		if want == "" {
			want = in
		}
		var out json.RawMessage
		err := k.Invoke("same", json.RawMessage(in), &out)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && string(out) != want {
			t.Errorf("%s: %s, %v; want %s", in, out, err, want)
		}
		if strings.HasPrefix(in, `{"free"`) && kinds != "float number " {
			t.Errorf("the service sees %s", kinds)
		}
	}
}
