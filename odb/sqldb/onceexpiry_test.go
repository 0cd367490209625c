package sqldb

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

// The clock advances at each reading, so some of these claims expire in the middle of BeginOnce.
func TestBeginOnceAgainWhileTheClaimExpires(t *testing.T) {
	t.Parallel()
	var readings atomic.Int64
	start := time.Now()
	db, err := Open(t.Context(), Config{DSN: "sqlite:" + newFile(t), Clock: func() time.Time {
		return start.Add(time.Duration(readings.Add(1)) * time.Millisecond)
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for ms := range 12 {
		key := fmt.Sprint("key", ms)
		if _, err := db.BeginOnce(t.Context(), key, "first", time.Duration(ms+1)*time.Millisecond, false); err != nil {
			t.Fatal(err)
		}
		if o, err := db.BeginOnce(t.Context(), key, "second", time.Hour, true); err != nil || o.Left == 0 {
			t.Errorf("%s: got %+v, %v; want a claim that has not expired", key, o, err)
		}
	}
}
