package certificates

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb/keypair"
)

// largest is the most bytes that a file with certificates has.
const largest = 1 << 20

// settled is how old a file is when it counts as written: what is younger is read again,
// since the time of a file may be the same before and after its last bytes.
const settled = 3 * time.Second

// place is where certificates lie on this box, and what of them is in force: the two
// files of one pair, or the files of one folder.
type place struct {
	name  string // of the certificate's file or of the folder
	files []string
	pair  bool // the files are a certificate and its key
	seen  string
	pairs []tls.Certificate
	state
}

// state is whether what lies somewhere is good.
type state struct {
	doubt string // what was wrong at the last look: it may be half written
	fault string // what was wrong at more than one look
}

// note takes down the outcome of a look.
func (s *state) note(err error) {
	switch {
	case err == nil:
		*s = state{}
	case err.Error() == s.doubt:
		s.fault = s.doubt
	default:
		s.doubt = err.Error()
	}
}

// look reads the files when they have changed and reports whether other certificates are
// in force now. What is wrong takes away nothing that works.
func (p *place) look(now time.Time) bool {
	seen, fresh := appearance(p.files, now)
	if seen == p.seen && !fresh && p.doubt == p.fault {
		return false
	}
	p.seen = seen
	pairs, err := p.read()
	if p.note(err); err != nil {
		pairs = append(pairs, lacking(pairs, p.pairs)...)
	}
	changed := !slices.EqualFunc(p.pairs, pairs, equal)
	p.pairs = pairs
	return changed
}

// appearance tells how files look without reading them, and whether one is fresh.
func appearance(files []string, now time.Time) (seen string, fresh bool) {
	var text strings.Builder
	for _, name := range files {
		info, err := os.Stat(name)
		if err != nil {
			fmt.Fprintln(&text, name, err)
			continue
		}
		fmt.Fprintln(&text, name, info.Size(), info.ModTime().UnixNano(), info.Mode())
		fresh = fresh || now.Sub(info.ModTime()) < settled
	}
	return text.String(), fresh
}

// read reads all files. Of a folder an error does not take away what is good in it.
func (p *place) read() ([]tls.Certificate, error) {
	var all keypair.Found
	var faults []error
	in := make(map[string]keypair.Found, len(p.files))
	for _, name := range p.files {
		found, err := readFile(name)
		if errors.Is(err, keypair.ErrNothing) && !p.pair {
			continue // something else
		}
		if err != nil {
			faults = append(faults, err)
		}
		in[name], all = found, all.And(found)
	}
	if !p.pair {
		pairs, alone := all.Pairs()
		for _, key := range alone {
			i := slices.IndexFunc(p.files, func(name string) bool { return in[name].HasKey(key) })
			faults = append(faults, fmt.Errorf("%s: no certificate matches the private key", p.files[i]))
		}
		return pairs, errors.Join(faults...)
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	one, err := all.Pair()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(p.files, " and "), err)
	}
	return []tls.Certificate{one}, nil
}

func readFile(name string) (keypair.Found, error) {
	info, err := os.Stat(name)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > largest) {
		return keypair.Found{}, fmt.Errorf("%s must be a regular file of at most 1 MiB: %w", name, keypair.ErrNothing)
	}
	var text []byte
	if err == nil {
		text, err = os.ReadFile(name)
	}
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w; grant read access to the user that runs signalbox", err)
	}
	if err != nil {
		return keypair.Found{}, err
	}
	found, err := keypair.Read(text)
	if err != nil {
		return found, fmt.Errorf("%s: %w", name, err)
	}
	return found, nil
}

// lacking returns those of old for whose first host and kind of key there is no fresh one.
func lacking(fresh, old []tls.Certificate) []tls.Certificate {
	var out []tls.Certificate
	what := func(c tls.Certificate) string { return keypair.Title(c.Leaf) + c.Leaf.PublicKeyAlgorithm.String() }
	for _, o := range old {
		if !slices.ContainsFunc(fresh, func(f tls.Certificate) bool { return what(f) == what(o) }) {
			out = append(out, o)
		}
	}
	return out
}

func equal(a, b tls.Certificate) bool {
	return slices.EqualFunc(a.Certificate, b.Certificate, func(x, y []byte) bool { return string(x) == string(y) })
}

// folders returns a folder and those in it, each with its files. Links are followed, as
// certbot makes them.
func folders(dir string) (map[string][]string, error) {
	all := map[string][]string{}
	top, err := entries(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range top {
		inner, err := entries(name)
		if err != nil { // a file, or a folder that is closed to us
			all[dir] = append(all[dir], name)
			continue
		}
		for _, file := range inner {
			if info, err := os.Stat(file); err != nil || !info.IsDir() {
				all[name] = append(all[name], file)
			}
		}
	}
	return all, nil
}

// entries lists a folder, without what is hidden.
func entries(dir string) ([]string, error) {
	list, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, e := range list {
		if !strings.HasPrefix(e.Name(), ".") {
			out = append(out, filepath.Join(dir, e.Name()))
		}
	}
	return out, nil
}
