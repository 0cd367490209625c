package dates

import (
	"strings"
	"testing"
)

func TestMistake(t *testing.T) {
	for advice, patterns := range map[string][]string{
		"use HH": {"yyyy-MM-dd hh:mm", "h:mm", "yyyyMMddhhmmss", "hh 'a'"},
		"use MM": {"yyyy-mm-dd", "dd.mm.yyyy HH:mm", "m/d/yy", "yyyymm", "yyyy-dd-mm HH:mm", "HH:mm dd.mm.yyyy"},
		"use mm": {"HH:MM", "yyyyMMddHHMMss", "HH:MM dd.MM.yyyy", "MM:ss", "h:MM a"},
		"use ss": {"HH:mm:SS", "yyyyMMddHHmmSSS"},
		"": {
			"yyyy-MM-dd'T'HH:mm:ss.SSSXXX", "yyyyMMddHHmm", "h:mm a", "a hh:mm", "mm", "MM", "mm:ss", "HH:mm dd.MM.yyyy", "HH:mm MM/dd/yyyy",
			"HH'h' MM/dd", "dd HH:mm", "mm HH dd MM", "yyyy 'mm hh' dd", "ddHHmm MMM yy", "ddHH MMM", "rfc3339", "",
		},
	} {
		for _, pattern := range patterns {
			if err := Mistake(pattern); (err == nil) != (advice == "") || err != nil && !strings.Contains(err.Error(), advice) {
				t.Errorf("%s: got %v; want the advice %q", pattern, err, advice)
			}
		}
	}
}
