package topics

import (
	"context"
	"io"
	"testing"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/odb"
)

func TestHL7LayoutWaitsForAllMembers(t *testing.T) {
	t.Parallel()
	m, _ := hl7.Parse("MSH|^~\\&|A||")
	exact, _ := m.MarshalJSON()
	released, _ := hl7.Message{Segments: m.Segments}.MarshalJSON()
	for want, reported := range map[string]error{string(exact): nil, string(released): odb.Errorf(odb.Invalid, "check", "", "older node"), "": io.EOF} {
		got, err := new(layoutGate).admit(t.Context(), func(context.Context) error { return reported }, exact)
		if string(got) != want || (err != nil) != (want == "") {
			t.Errorf("after %v: got %s, %v; want %s", reported, got, err, want)
		}
	}
}
