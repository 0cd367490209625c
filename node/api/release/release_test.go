package release

import "testing"

func TestCompare(t *testing.T) {
	ascending := []string{"dev", "1.0.0-rc1", "1.0.0", "1.0.0+99.gfffffff", "1.0.0+258.g0123abc.dirty", "v1.2.0", "1.10.0+1.g0000000"}
	for i, a := range ascending {
		for j, b := range ascending {
			if got, want := Compare(a, b), min(max(i-j, -1), 1); got != want {
				t.Errorf("Compare(%s, %s) = %d, want %d", a, b, got, want)
			}
		}
	}
}

func TestLevelOf(t *testing.T) {
	cases := map[string]struct {
		level       Level
		unsupported bool
	}{
		"":                          {0, false},
		"dev":                       {0, false},
		"0.0.0+100.g0123abc":        {1, true},
		"0.0.0+1193.ged36227":       {2, true},
		"1.0.0+3068.ge047736":       {5, true},
		"1.0.0+3861.g0123abc":       {5, true},
		"1.0.0+3862.g8f45da4":       {6, false},
		"v1.1.0":                    {7, false},
		"1.1.0+4000.g0123abc.dirty": {7, false},
		"9.0.0":                     {Current, false},
	}
	for version, want := range cases {
		if got := LevelOf(version); got != want.level || got.Unsupported() != want.unsupported {
			t.Errorf("LevelOf(%q) = %d, unsupported %v, want %v", version, got, got.Unsupported(), want)
		}
	}
}
