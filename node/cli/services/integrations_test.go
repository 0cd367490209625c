package services

import (
	"testing"

	"signalbox.internal/node/wire/integrationapi"
)

func TestWaitNamesTheConnectionAndTheReason(t *testing.T) {
	for want, wait := range map[string]*integrationapi.Wait{
		"": nil,
		"its run waits for the connection smtp: over quota":                       {Connection: "smtp", Reason: "over quota"},
		"its run waits for the connection api: the remote system limits requests": {Connection: "api"},
	} {
		if got := waitText(wait); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
