package feature

import "testing"

func TestModbusBitsAndStringsAreGated(t *testing.T) {
	for register, want := range map[string]bool{`"holding:1:bit3"`: true, `"input:1:string[2]"`: true, `"holding:1:int16"`: false} {
		for kind, spec := range map[string]string{"channel": `{"modbus":{"registers":{"a":` + register + `}}}`, "variable": `{"value":` + register + `}`} {
			if got := featuresUsedBy(change(kind, spec))[modbusBitsAndStrings] != ""; got != want {
				t.Errorf("%s is gated: %t, want %t", spec, got, want)
			}
		}
	}
}
