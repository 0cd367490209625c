package link

import (
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// Topics recognize the IDs of one transaction by their expiries.
func TestMessageIDExpiries(t *testing.T) {
	t.Parallel()
	l := linkTo(t, filepath.Join(t.TempDir(), "odb.sqlite"))
	all := []odb.Publication{{Topic: "a", ID: "1", Remember: time.Hour}, {ID: "2", Remember: time.Minute}, {Topic: "b", ID: "1"}}
	err := l.Durable("publish", func(d odb.Durable) error {
		_, err := d.Enqueue(t.Context(), all[:2])
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	got, err := l.MessageIDExpiries(t.Context(), all)
	if err != nil || got[0]-got[1] != (59*time.Minute).Microseconds() || got[2] != 0 {
		t.Errorf("the expiries are %v, %v; want two that are 59 minutes apart, and 0", got, err)
	}
}
