package embedded

import (
	"io"
	"time"
)

// LogWriter writes keys in the format of [Config.File], so that [Open] can load them.
type LogWriter struct {
	to    io.Writer
	keys  int64
	frame []byte
}

// NewLogWriter starts a log on w.
func NewLogWriter(w io.Writer) (*LogWriter, error) {
	_, err := w.Write(appendFrame([]byte(magic), record{})) // an empty snapshot; the keys follow as changes
	return &LogWriter{to: w}, err
}

// Add writes the commands that create one key, whose value was read at readAt. Each key advances the log's
// position, so that a replica that loads this log counts as newer than an empty replica.
func (w *LogWriter) Add(readAt time.Time, commands ...[]string) error {
	w.keys++
	w.frame = appendFrame(w.frame[:0], record{Position: Position{Number: w.keys}, timeMS: readAt.UnixMilli(), newKey: true, commands: commands})
	_, err := w.to.Write(w.frame)
	return err
}
