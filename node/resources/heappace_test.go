package resources

import "testing"

func TestPacePercent(t *testing.T) {
	for live, want := range map[uint64]int{0: 800, 8 << 20: 800, 16 << 20: 400, 64 << 20: 100, 128 << 20: 100, 192 << 20: 66, 1 << 30: 50} {
		if got := pacePercent(live, 0, 800); got != want {
			t.Errorf("with %d MB live the percentage is %d, want %d", live>>20, got, want)
		}
	}
}

func TestPlainDataReducesTheGrowth(t *testing.T) {
	for plain, want := range map[uint64]int{16 << 20: 100, 32 << 20: 75, 48 << 20: 50, 64 << 20: 50} {
		if got := pacePercent(64<<20, plain, 800); got != want {
			t.Errorf("with %d of 64 MB without pointers, the percentage is %d, want %d", plain>>20, got, want)
		}
	}
}
