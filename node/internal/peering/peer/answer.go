package peer

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/odb"
)

// maxQuestion is the longest question of a peer, in bytes.
const maxQuestion = 1 << 20

// Tell makes a handler that answers with what f returns, as JSON.
func Tell[Out any](f func(context.Context) Out) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) { answer(w, f(r.Context())) }
}

// Take makes a handler of a function from a question to an answer. An error is told
// in plain text: the caller is a node of the same cluster.
func Take[In, Out any](f func(context.Context, In) (Out, error)) http.HandlerFunc {
	return TakeUpTo(maxQuestion, f)
}

// TakeUpTo is [Take] for questions of so many bytes.
func TakeUpTo[In, Out any](most int64, f func(context.Context, In) (Out, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, most)).Decode(&in); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		out, err := f(r.Context(), in)
		if err != nil {
			status := http.StatusConflict
			if odb.KindOf(err) == odb.Unavailable {
				status = http.StatusServiceUnavailable
			}
			http.Error(w, err.Error(), status)
			return
		}
		answer(w, out)
	}
}

func answer(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the caller went away
}
