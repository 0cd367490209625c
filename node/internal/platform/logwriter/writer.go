// Package logwriter writes a process's log to a stream that may stop taking it: a
// pipe that nobody reads, a terminal that was paused, a full disk. Nobody who logs
// waits for it.
//
// It offers [Writer]. It knows nothing of the log's form and imports nothing of ours.
package logwriter

import (
	"io"
	"sync"
	"time"
)

// most is how many bytes wait for the stream; what comes when there is no more room
// is lost, and counted.
const most = 4 << 20

// usual is how many bytes of room are kept for the next lines.
const usual = 64 << 10

// Config says where a log goes.
type Config struct {
	Out io.Writer // required
	// Lost makes the line that says how many calls of Write were lost, when the stream
	// takes something again. Required.
	Lost func(n int64) []byte
}

// Writer is an [io.Writer] that never waits and never fails: a goroutine of its own
// hands each call's bytes to the stream whole and in order. Any number of goroutines
// may use it.
type Writer struct {
	cfg  Config
	more chan struct{} // there is something to write, or the end has come
	done chan struct{} // all was written after Close

	mu      sync.Mutex
	text    []byte // waits, one line after the other
	lines   []line // in text
	writing int    // bytes that the goroutine has taken and not written yet
	missed  int64  // lines lost since the last that was taken
	lost    int64  // lines lost altogether
	closed  bool
}

// line is where one ends in a text.
type line struct {
	end  int
	lost int64 // it says that so many are missing; 0: somebody logged it
}

// Open starts writing to cfg.Out.
func Open(cfg Config) *Writer {
	w := &Writer{cfg: cfg, more: make(chan struct{}, 1), done: make(chan struct{})}
	go w.run()
	return w
}

// Write takes a line, or loses it when too much waits already.
func (w *Writer) Write(text []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed || len(w.text)+w.writing+len(text) > most {
		w.missed++
		w.lost++
		return len(text), nil
	}
	w.tell()
	w.add(text, 0)
	w.wake()
	return len(text), nil
}

// tell says where lines are missing. w.mu is held.
func (w *Writer) tell() {
	if w.missed > 0 {
		w.add(w.cfg.Lost(w.missed), w.missed)
		w.missed = 0
	}
}

func (w *Writer) add(text []byte, lost int64) {
	w.text = append(w.text, text...)
	w.lines = append(w.lines, line{len(w.text), lost})
}

func (w *Writer) wake() {
	select {
	case w.more <- struct{}{}:
	default: // it is awake
	}
}

// Lost returns how many lines were lost since Open.
func (w *Writer) Lost() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lost
}

// Close lets what waits be written for at most the given time. What is written later
// is lost.
func (w *Writer) Close(within time.Duration) {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.wake()
	late := time.NewTimer(within)
	defer late.Stop()
	select {
	case <-w.done:
	case <-late.C: // the goroutine is stuck in the stream, and ends with the process or when that goes on
	}
}

// run writes until Close.
func (w *Writer) run() {
	defer close(w.done)
	var text []byte
	var lines []line
	for range w.more {
		for taken := true; ; {
			w.mu.Lock()
			if len(w.lines) == 0 && taken {
				w.tell() // the stream takes lines again, and nobody has logged since
			}
			text, w.text = w.text, text[:0]
			lines, w.lines = w.lines, lines[:0]
			w.writing = len(text)
			closed := w.closed
			w.mu.Unlock()
			if len(lines) == 0 && closed {
				return
			}
			if len(lines) == 0 {
				break
			}
			taken = w.put(text, lines)
			if cap(text) > usual {
				text, lines = nil, nil // of a time when nobody read
			}
		}
	}
}

// put writes lines one by one: a pipe that several processes write to keeps short
// ones whole. It reports whether the stream took the last.
func (w *Writer) put(text []byte, lines []line) (taken bool) {
	start := 0
	for _, l := range lines {
		_, err := w.cfg.Out.Write(text[start:l.end])
		taken = err == nil
		w.mu.Lock()
		w.writing -= l.end - start
		switch {
		case taken:
		case l.lost > 0:
			w.missed += l.lost
		default:
			w.missed++
			w.lost++
		}
		w.mu.Unlock()
		start = l.end
	}
	return taken
}
