package components_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
)

// A node tells of another what that one says of itself, and of one that is down why
// nothing is told.
func TestNodeDetail(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Deploy("hello", nodetest.Hello)
	first.Apply(nodetest.HelloAt("/hi"))
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	nodetest.Eventually(t, func() error {
		d, err := first.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: "second"})
		if err == nil && (!d.Node.Ready || len(d.Node.SeenBy) != 1) {
			err = fmt.Errorf("it is %+v", d)
		}
		return err
	})
	second.Do("POST", "/hi", `{"name":"Ala"}`)
	testkit.Succeeds(t, func() error { // a request is counted a moment after its response
		d, err := first.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: "second"})
		if err != nil {
			return err
		}
		if d.Error != "" || d.Node.Local || d.MemoryBytes == 0 || d.GoVersion == "" || d.Node.CertificateEnds == nil || !d.Node.CertificateEnds.After(time.Now()) {
			return fmt.Errorf("the second node tells %+v", d)
		}
		if len(d.Channels) != 1 || d.Channels[0].Count != 1 {
			return fmt.Errorf("its channels are %+v", d.Channels)
		}
		return nil
	})
	if own, err := first.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: "test"}); err != nil || !own.Node.Local || len(own.Channels) > 0 && own.Channels[0].Count > 0 {
		t.Errorf("the first node tells of itself %+v, %v", own, err)
	}
	if _, err := first.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: "nobody"}); err == nil || !strings.Contains(err.Error(), "no such node") {
		t.Errorf("a node that is not there: %v", err)
	}
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		d, err := first.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: "second"})
		if err == nil && (d.Error == "" || d.Node.State != "down" || d.Connections == nil || len(d.Channels) > 0) {
			err = fmt.Errorf("it is %+v", d)
		}
		return err
	})
}
