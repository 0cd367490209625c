package app

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
)

func TestWrongPortsHaveCauses(t *testing.T) {
	t.Parallel()
	traffic := httptest.NewServer(http.NotFoundHandler())
	defer traffic.Close()
	address := "https://" + traffic.Listener.Addr().String()
	if shown := lookAt(t.Context(), address); !shown.Cause.Is(base.CauseNotControlPort) {
		t.Errorf("at a traffic port, got %+v for %q", shown.Cause, shown.Why)
	}
	traffic.Close()
	if shown := lookAt(t.Context(), address); !shown.Cause.Is(base.CauseNodeNotListening) {
		t.Errorf("at a closed port, got %+v for %q", shown.Cause, shown.Why)
	}
}

func TestAnUncertainChangeIsALostResponse(t *testing.T) {
	t.Parallel()
	for _, sent := range []bool{false, true} {
		if p := problemOf(&client.Unreachable{Sent: sent, Err: errSilent}); p.Diagnosis.Is(causeResponseLost) != sent {
			t.Errorf("sent=%t: got the diagnosis %+v", sent, p.Diagnosis)
		}
	}
}
