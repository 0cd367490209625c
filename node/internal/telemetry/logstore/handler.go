package logstore

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// handler hands records to the node's stream and to its book.
type handler struct {
	book   *Book
	stream slog.Handler
	kept   slog.Handler // writes JSON into the book
	level  *atomic.Int64
}

// Handler returns one that keeps what it hands to stream. What stream would not take by its
// level is left out, unless the component that logs it has a level of its own: that counts
// then.
func (b *Book) Handler(stream slog.Handler) slog.Handler {
	kept := slog.NewJSONHandler(b, &slog.HandlerOptions{Level: slog.Level(-128), ReplaceAttr: readable})
	return &handler{book: b, stream: stream, kept: kept, level: b.levelOf(nobody)}
}

// readable writes durations as people read them, as the stream does.
func readable(_ []string, a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindDuration {
		a.Value = slog.StringValue(a.Value.Duration().Round(time.Microsecond).String())
	}
	return a
}

// Enabled implements slog.Handler.
func (h *handler) Enabled(ctx context.Context, l slog.Level) bool {
	if least := h.level.Load(); least != own {
		return int64(l) >= least
	}
	return h.stream.Enabled(ctx, l)
}

// Handle implements slog.Handler. What became of the line in the book is no matter of whom
// logs it.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	r = tidy(ctx, r)
	_ = h.kept.Handle(ctx, r)
	return h.stream.Handle(ctx, r)
}

// WithAttrs implements slog.Handler. The last component that is named counts.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := &handler{book: h.book, stream: h.stream.WithAttrs(attrs), kept: h.kept.WithAttrs(attrs), level: h.level}
	for _, a := range attrs {
		if a.Key == "component" {
			next.level = h.book.levelOf(a.Value.String())
		}
	}
	return next
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{book: h.book, stream: h.stream.WithGroup(name), kept: h.kept.WithGroup(name), level: h.level}
}
