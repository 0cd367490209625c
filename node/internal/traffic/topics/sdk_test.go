package topics_test

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

func TestGoFake(t *testing.T) {
	t.Parallel()
	s, err := sdk.Func("accept", func(ctx *sdk.Ctx, n *int) (*sdk.Published, error) {
		out, err := ctx.Publish("orders", n, sdk.PublishOptions{ID: "a", Key: "k", Delay: time.Minute})
		return &out, err
	})
	if err != nil {
		t.Fatal(err)
	}
	var fake sdktest.Topics
	kit := sdktest.New(t, fake.Fakes(), s)
	for _, duplicate := range []bool{false, true} {
		var out sdk.Published
		if err := kit.Invoke("accept", 7, &out); err != nil || out != (sdk.Published{ID: "a", Duplicate: duplicate}) {
			t.Errorf("got %+v, %v; want duplicate=%v", out, err, duplicate)
		}
	}
	want := []sdktest.Publication{{Topic: "orders", Body: json.RawMessage("7"), ID: "a", Key: "k", Delay: "1m0s"}}
	if got := fake.Published(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
