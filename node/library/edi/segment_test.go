package edi

import (
	"fmt"
	"testing"
)

func TestTextOfX12RetainsTheComponentSeparator(t *testing.T) {
	for segment, want := range map[string]string{"PID*F****BOLT >5 INCH": "[F BOLT >5 INCH]", "SV1*HC>99213": "[HC 99213]"} {
		_, values, err := new(Splitter).Split(Syntax{Element: '*', Component: '>'}, segment)
		if got := fmt.Sprint(values); got != want || err != nil {
			t.Errorf("%s: got %s and %v, want %s", segment, got, err, want)
		}
	}
}
