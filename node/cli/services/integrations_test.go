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

func TestContinuedRunSaysHowFarItIs(t *testing.T) {
	counts := integrationapi.Counts{Read: 900}
	for want, run := range map[string]*integrationapi.Run{
		"": {State: integrationapi.RunRunning, Counts: counts},
		"its continued run is catching up, and has read 200 of 900 processed records again": {State: integrationapi.RunRunning, Counts: counts, Reread: 200},
	} {
		if got := catchUpText(run); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
