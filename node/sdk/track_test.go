package sdk_test

import (
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

func TestTrack(t *testing.T) {
	track, err := sdk.Func("track", func(c *sdk.Ctx, values *[]any) (*struct{}, error) {
		for _, value := range *values {
			if err := c.Track("order", value); err != nil {
				return nil, err
			}
		}
		return &struct{}{}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	kit := sdktest.New(t, nil, track)
	if err := kit.Invoke("track", []any{4711, "4711", "A-1", nil, strings.Repeat("x", 201)}, nil); err != nil {
		t.Fatal(err)
	}
	if got, want := kit.Keys(), (map[string][]string{"order": {"4711", "A-1"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if err := kit.Invoke("track", []any{true}, nil); err == nil || !strings.Contains(err.Error(), "must be a string or a number") {
		t.Errorf("tracking a boolean: %v", err)
	}
}
