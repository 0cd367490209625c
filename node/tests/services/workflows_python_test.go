package services_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

func TestPythonWorkflowWithTypeScriptSteps(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	r := newRigWith(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}}, "")
	deploy := func(last string) {
		code := `from signalbox import workflow

@workflow("flow", id=lambda o: o["no"])
def flow(w, o):
    w.step("reserve", "shop.reserve", o, undo="shop.release")
    w.wait("approved", timeout="3d")
    ` + last
		r.text(r.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("flows", map[string][]byte{"flow.py": []byte(code)})}})))
	}
	deploy(`return w.step("charge", "shop.charge", o)`)
	r.start("old")
	deploy(`w.fail("closed")`)
	r.approve("old")
	kittest.WantText(t, string(r.await("old", "done").Result), "charge")
	r.start("new")
	r.approve("new")
	r.await("new", "failed")
	r.wantCalls("reserve charge reserve release")
}
