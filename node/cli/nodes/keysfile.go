package nodes

import (
	"bytes"
	"cmp"
	"encoding/pem"
	"os"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/node/wire/keyapi"
)

// learnAuthority adds the new authority to the file that --ca or SIGNALBOX_CA names, and at
// the end takes the old one out of it, so that this command and the next ones find the
// cluster again. Whoever told it is vouched for by what the file trusted before.
func (a *app) learnAuthority(now keyapi.KeyReplacement) {
	path := cmp.Or(a.Flags.CA, a.Getenv("SIGNALBOX_CA"))
	if path == "" || now.CACert == "" {
		return
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	if _, err := os.Lstat(filepath.Join(filepath.Dir(path), cluster.CAKeyFile)); err == nil {
		return // a node's own folder: it sees to it itself
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return // the connection that is there goes on
	}
	next := withAuthority(text, now)
	if bytes.Equal(next, text) {
		return
	}
	if err := os.WriteFile(path, next, 0o644); err != nil {
		a.Warn("cannot add the new CA to %s: %v; to get it later: signalbox keys -o json --dir DIR | jq -r .ca_cert", path, err)
	}
}

// withAuthority returns a file of certificates with the new authority in it, and without the
// old one when that is trusted no more. A file without the old one is another cluster's.
func withAuthority(text []byte, now keyapi.KeyReplacement) []byte {
	var out []byte
	hadOld, hasNew := false, false
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		one := pem.EncodeToMemory(block)
		id := ""
		if cert, err := cluster.ReadCertificate(one); err == nil {
			id = cluster.Fingerprint(cert)
		}
		hadOld, hasNew = hadOld || id == now.Before, hasNew || id == now.Authority
		if id != now.Before || !now.Over() {
			out = append(out, one...)
		}
	}
	if !hadOld {
		return text
	}
	if !hasNew {
		out = append(out, now.CACert...)
	}
	return out
}
