package odb_test

import (
	"errors"
	"testing"

	"signalbox.internal/odb"
)

func TestInapplicableFault(t *testing.T) {
	_, err := odb.Decode("service", []byte(`{"engine":"go","package":"p"}`))
	e, ok := errors.AsType[*odb.Error](err)
	if !ok || len(e.Faults) != 1 {
		t.Fatalf("got %v, want one fault", err)
	}
	if f := e.Faults.In("/spec")[0]; !f.Inapplicable() {
		t.Errorf("%+v is not recognized", f)
	}
	if (odb.Fault{Message: "is required"}).Inapplicable() {
		t.Error("another fault is recognized as inapplicable")
	}
}
