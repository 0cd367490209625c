package replica

import (
	"context"
	"errors"
	"io"
	"net/http"
)

// exchange sends in to a member's [exchangeHandler] at path, and decodes the response into out.
func (s *Store) exchange(ctx context.Context, address, path string, in, out any) error {
	res, err := s.callPeer(ctx, http.MethodPost, address, path, encode(in))
	if err != nil {
		return err
	}
	data, err := io.ReadAll(io.LimitReader(res.Body, maxRequestBytes))
	if err = errors.Join(err, res.Body.Close()); err != nil {
		return err
	}
	return decode(data, out)
}

// exchangeHandler serves the small requests of [Store.exchange]. The caller receives only the text of an error.
func exchangeHandler[In, Out any](serve func(context.Context, In) (Out, error)) http.HandlerFunc {
	const maxBytes = 64 << 10
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBytes))
		if err == nil {
			err = decode(data, &in)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		out, err := serve(r.Context(), in)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = w.Write(encode(out)) // the caller may have disconnected
	}
}
