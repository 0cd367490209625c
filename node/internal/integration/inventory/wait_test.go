package inventory

import (
	"reflect"
	"testing"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/integrationapi"
)

func TestRunWaitsOnlyForItsHeldConnections(t *testing.T) {
	until, quota := time.Now(), base.NewCause(base.CauseMailQuota)
	connections := []connectionapi.Connection{
		{Name: "db", State: "down", Error: "refused"},
		{Name: "api", State: "up", Error: "an earlier error", ThrottledUntil: until},
		{Name: "smtp", State: "down", Error: "over quota", Cause: quota, ThrottledUntil: until},
	}
	for name, want := range map[string]*integrationapi.Wait{
		"db":   nil,
		"api":  {Connection: "api"},
		"smtp": {Connection: "smtp", Reason: "over quota", Cause: quota},
	} {
		if got := WaitOf([]string{name}, connections); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}
