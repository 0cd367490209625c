package transfer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// arrival is a file that is on its way. Its bytes go through Write, in their order.
type arrival struct {
	path, hash string
	most       int64
	file       *os.File
	to         io.Writer // the file, but not while what it has is checked
	pieces     *pieces   // nil: not known yet
	have       int64
	piece      hash.Hash // of what there is of the present piece
}

func openArrival(path, hash string, most int64) (*arrival, error) {
	f, err := os.OpenFile(path+rest, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	return &arrival{path: path, hash: hash, most: most, file: f, to: f, piece: sha256.New()}, nil
}

// close puts a whole file in its place, and leaves another one for the next attempt.
func (a *arrival) close(whole bool) error {
	info, err := a.file.Stat()
	if whole {
		err = errors.Join(err, a.file.Sync())
	}
	err = errors.Join(err, a.file.Close())
	if err == nil && whole {
		return atomicfile.Rename(a.path+rest, a.path)
	}
	if err == nil && info.Size() == 0 {
		return hostfs.Remove(a.path + rest)
	}
	return err
}

// learn asks how the file is made up, and keeps of an earlier attempt what is good.
func (a *arrival) learn(ctx context.Context, open Source) error {
	body, err := open(ctx, "?pieces")
	if err != nil {
		return err
	}
	var p pieces
	err = json.NewDecoder(io.LimitReader(body, 1<<20)).Decode(&p)
	cerr := body.Close()
	if err != nil {
		if _, other := errors.AsType[*json.SyntaxError](err); !other {
			return errors.Join(fmt.Errorf("read file manifest: %w", err), cerr)
		}
		p = pieces{} // of a node before there were pieces: it sends all from the beginning
	}
	if p.Size > a.most || p.Size < 0 || (p.Size+pieceSize-1)/pieceSize != int64(len(p.Sums)) {
		return fmt.Errorf("invalid file manifest: %d bytes in %d pieces, with a size limit of %d bytes", p.Size, len(p.Sums), a.most)
	}
	a.pieces, a.have, a.to = &p, 0, io.Discard
	a.piece.Reset()
	_, err = io.Copy(a, io.NewSectionReader(a.file, 0, p.Size))
	a.to = a.file
	if err != nil && !errors.Is(err, errDamaged) {
		return err
	}
	if _, err := a.file.Seek(a.have, io.SeekStart); err != nil {
		return err
	}
	return hostfs.Truncate(a.file, a.have)
}

// Write takes the next bytes. When a piece is not as it should be, it goes back to the
// beginning of that piece.
func (a *arrival) Write(b []byte) (int, error) {
	for n := 0; n < len(b); {
		left := pieceSize - a.have%pieceSize
		if a.pieces.Size > 0 {
			left = min(left, a.pieces.Size-a.have)
		}
		if left == 0 || a.have >= a.most {
			return n, fmt.Errorf("received more than the file's %d bytes", a.have)
		}
		part := b[n:min(len(b), n+int(left))]
		if _, err := a.to.Write(part); err != nil {
			return n, err
		}
		a.piece.Write(part)
		a.have += int64(len(part))
		n += len(part)
		if int64(len(part)) == left {
			if err := a.endPiece(); err != nil {
				return n, err
			}
		}
	}
	return len(b), nil
}

func (a *arrival) endPiece() error {
	sum := a.piece.Sum(nil)
	a.piece.Reset()
	i := (a.have - 1) / pieceSize
	if a.pieces.Size == 0 || bytes.Equal(sum, a.pieces.Sums[i]) {
		return nil
	}
	a.have = i * pieceSize
	_, err := a.file.Seek(a.have, io.SeekStart)
	return errors.Join(fmt.Errorf("piece %d: %w", i, errDamaged), err)
}

// whole reports whether all has come, as far as that is known.
func (a *arrival) whole() bool { return a.pieces.Size == 0 || a.have == a.pieces.Size }

// check compares the whole with its hash. Of a file that is another one nothing stays.
func (a *arrival) check() error {
	if _, err := a.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, io.LimitReader(a.file, a.have)); err != nil {
		return err
	}
	got := hex.EncodeToString(sum.Sum(nil))
	if got == a.hash {
		return hostfs.Truncate(a.file, a.have)
	}
	a.have, a.pieces = 0, nil
	return errors.Join(fmt.Errorf("%w: it arrived with hash %.12s", errDamaged, got), hostfs.Truncate(a.file, 0))
}
