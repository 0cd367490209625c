package file

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var (
	nameInUse = reject.Reason{
		Code: "file_name_in_use",
		Text: "another record or target of this run has the file name {name}; make the name unique, or group the records",
	}
	fileExists = reject.Reason{
		Code: "file_exists",
		Text: "{connection}: another file named {name} already exists; move it, make the name unique, or set if_exists to replace or rename",
	}
)

func markOf(parts ...string) string {
	sum := sha256.Sum256(value.Append(nil, value.Strings(parts)))
	return base64.RawURLEncoding.EncodeToString(sum[:8])
}

func renamed(path, key string) string { return field.WithSuffix(path, value.Prefix(key, 10)) }

// reservations are the names that the targets of an attempt have reserved.
type reservations struct{ names map[string]bool }

// destination has the files that one target writes in one attempt.
type destination struct {
	*Options
	run *pipeline.Run
	// varies means that a retry can have other bytes, with PGP or a job's source. It then recognizes its file by a stored
	// digest.
	varies   bool
	location string // empty until a name is reserved
}

func newDestination(run *pipeline.Run, o *Options) *destination {
	return &destination{Options: o, run: run, varies: o.PGP != nil || o.Name != nil && run.IsJob}
}

func (d *destination) write(file service.Blob, key string, _ any) error {
	if d.IfExists == replace && d.run.Resend == "" { // a resent record can be a part of the file that has its name
		return d.overwrite(file, key)
	}
	if d.Reserve {
		if _, err := d.reserve(file.Name, key); err != nil {
			return err
		}
	}
	if d.varies {
		content, err := d.digest(file)
		if err != nil {
			return err
		}
		if err := d.mark(markOf(key, content)); err != nil {
			return err
		}
	}
	isWritten, err := d.create(file.Name, file, key)
	if err == nil && !isWritten && d.IfExists != fail {
		isWritten, err = d.create(renamed(file.Name, key), file, key)
	}
	if err != nil || isWritten {
		return err
	}
	return fileExists.New("connection", d.Connection, "name", reject.Content(file.Name))
}

func (d *destination) overwrite(file service.Blob, key string) error {
	isFree, err := d.reserve(file.Name, key)
	if err != nil {
		return err
	}
	if !isFree {
		return nameInUse.New("name", reject.Content(file.Name))
	}
	_, err = d.do("file.write", "path", file.Name, "blob", value.OfBlob(file), "replace", true)
	return err
}

// arrived reports whether an earlier attempt has written the file with this key. One that replaces its file can repeat
// that instead.
func (d *destination) arrived(path, key string) (bool, error) {
	if !d.varies {
		return false, nil
	}
	isOwn, err := d.isOwn(path, key)
	if err == nil && !isOwn && d.IfExists == rename {
		isOwn, err = d.isOwn(renamed(path, key), key)
	}
	return isOwn, unlessUploadOnly(err)
}

func (d *destination) isOwn(path, key string) (bool, error) {
	entry, err := d.do("file.stat", "path", path)
	if isFolder, exists := entry.Get("folder").(bool); !exists || isFolder {
		return false, err
	}
	content, err := d.digestAt(path)
	if err != nil {
		return false, err
	}
	return d.isMarked(key, content)
}

// unlessUploadOnly returns nil for the error of a server that permits only uploads.
func unlessUploadOnly(err error) error {
	if pipeline.Details(err).Get("reason") == "not_allowed" {
		return nil
	}
	return err
}

// reserve reserves a name for one result, or for the target of a file of the whole run, also across attempts. It returns
// false if another has the name. Many servers ignore case.
func (d *destination) reserve(path, key string) (bool, error) {
	if d.location == "" {
		d.location = d.locate()
	}
	name := markOf(value.Lower(d.location + "/" + path))
	reserved := d.run.Shared[reservations]()
	if reserved.names[name] {
		return false, nil
	}
	ids := []string{name, markOf(name, cmp.Or(d.run.Target, key))}
	marked, err := d.run.Store.Marked(store.Marks{Scope: store.IntentScope, IDs: ids})
	if err != nil || len(marked) == 1 {
		return false, err
	}
	if err := d.mark(ids...); err != nil {
		return false, err
	}
	if reserved.names == nil {
		reserved.names = map[string]bool{}
	}
	reserved.names[name] = true
	return true, nil
}

// locate returns a path that is equal for all connections to one folder. A package's test has only the connection's name.
func (d *destination) locate() string {
	described, err := d.do("outgoing.describe")
	if location, ok := described.Get("location").(string); ok && err == nil {
		return location
	}
	return d.Connection
}

// create reports whether the path now has the file.
func (d *destination) create(path string, file service.Blob, key string) (bool, error) {
	_, err := d.do("file.write", "path", path, "blob", value.OfBlob(file))
	if pipeline.Details(err).Get("reason") != "exists" {
		return err == nil, err
	}
	has, err := d.has(path, file, key)
	return has, unlessUploadOnly(err)
}

func (d *destination) has(path string, file service.Blob, key string) (bool, error) {
	entry, err := d.do("file.stat", "path", path)
	size := entry.Get("size")
	hasOtherSize := !d.varies && size != nil && size != value.Int(file.Size)
	if err != nil || value.IsTruthy(entry.Get("folder")) || hasOtherSize {
		return false, err
	}
	existing, err := d.digestAt(path)
	if err != nil {
		return false, err
	}
	content, err := d.digest(file)
	if err != nil || content == existing {
		return err == nil, err
	}
	return d.isMarked(key, existing)
}

func (d *destination) digestAt(path string) (string, error) {
	read, err := d.do("file.read", "path", path, "as", "blob")
	if err != nil {
		return "", err
	}
	file, _ := value.AsBlob(read.Get("blob"))
	defer d.run.Blobs.Release(file)
	return d.digest(file)
}

func (d *destination) digest(file service.Blob) (string, error) {
	content, err := d.run.Blobs.Open(file)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	_, err = service.Copy(d.run.Context, hash, content)
	return hex.EncodeToString(hash.Sum(nil)), err
}

func (d *destination) mark(ids ...string) error {
	return d.run.Store.Commit(store.Commit{Marks: []store.Marks{{Scope: store.IntentScope, IDs: ids}}})
}

func (d *destination) isMarked(key, content string) (bool, error) {
	marked, err := d.run.Store.Marked(store.Marks{Scope: store.IntentScope, IDs: []string{markOf(key, content)}})
	return len(marked) > 0, err
}

// do runs an operation on the connection. Its other arguments are pairs of a name and a value.
func (d *destination) do(op string, args ...any) (*value.Object, error) {
	result, err := d.run.Do(op, value.Of(append(args, "connection", d.Connection)...))
	return value.AsObject(result), err
}
