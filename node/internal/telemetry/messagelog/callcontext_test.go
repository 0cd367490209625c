package messagelog

import (
	"testing"

	"signalbox.internal/node/service"
)

func TestRebuiltPublicationRemainsAClients(t *testing.T) {
	r := new(record)
	r.captureContext(&service.Call{Channel: "topic", External: true}, 0)
	stored, err := decodeContext(r.context)
	if err != nil || !rebuildCall(r, stored, "cid").External {
		t.Errorf("the call rebuilt from %s (%v) counts as a service's", r.context, err)
	}
}
