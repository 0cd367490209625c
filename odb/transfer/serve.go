package transfer

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"signalbox.internal/odb/hostfs"
)

// pieceSize is how much is checked at once, in bytes.
const pieceSize = 256 << 10

// pieces say how a file is made up.
type pieces struct {
	Size int64    `json:"size"`
	Sums [][]byte `json:"sums"` // the SHA-256 of each piece
}

// Serve answers a [Source] with a file that has the hash: 404 without one. A damaged file
// is removed and counts as none.
func Serve(w http.ResponseWriter, r *http.Request, path, hash string) {
	f, err := hostfs.Open(path)
	if err != nil {
		http.Error(w, "this node does not have the file", http.StatusNotFound)
		return
	}
	defer f.Close() //nolint:errcheck // it was only read
	q := r.URL.Query()
	if q.Has("pieces") {
		p, err := survey(f, hash)
		if errors.Is(err, errDamaged) {
			err = errors.Join(err, hostfs.Remove(path))
		}
		if err != nil {
			http.Error(w, "this node cannot read its file: "+err.Error(), http.StatusNotFound)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(p) // the caller went away
		return
	}
	from, err := strconv.ParseInt(q.Get("from"), 10, 64)
	if q.Has("from") && (err != nil || from < 0) {
		http.Error(w, "from must be a byte offset", http.StatusBadRequest)
		return
	}
	if _, err := f.Seek(from, io.SeekStart); err != nil {
		http.Error(w, "this node cannot read its file: "+err.Error(), http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = io.Copy(w, f) // who fetches checks it
}

var errDamaged = errors.New("the data is corrupt")

// survey reads a file and tells how it is made up.
func survey(r io.Reader, hash string) (pieces, error) {
	var p pieces
	whole := sha256.New()
	for {
		sum := sha256.New()
		n, err := io.CopyN(io.MultiWriter(whole, sum), r, pieceSize)
		if n > 0 {
			p.Size += n
			p.Sums = append(p.Sums, sum.Sum(nil))
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return p, err
		}
	}
	if got := hex.EncodeToString(whole.Sum(nil)); got != hash {
		return p, fmt.Errorf("%w: its hash is %.12s", errDamaged, got)
	}
	return p, nil
}
