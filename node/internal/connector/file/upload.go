package file

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// Uploader is a [System] on a server that may restrict how files are written.
type Uploader interface {
	// Uploads returns the connection's settings.
	Uploads() *Uploads
	// Put writes a file under its final name, and needs no other permission. Without replace, a
	// file that the server reveals is fs.ErrExist. If it fails midway, it tries to remove the file.
	Put(ctx context.Context, name string, body io.Reader, replace bool) error
}

// Uploads are the parsed upload settings of a connection. The zero value has the defaults.
type Uploads struct {
	odb.UploadRules
	temporary *regexp.Regexp // matches the names of TemporaryName
}

// NewUploads parses valid settings.
func NewUploads(rules odb.UploadRules) Uploads {
	u := Uploads{UploadRules: rules}
	if rules.TemporaryName != "" {
		pattern := strings.NewReplacer(`\{name\}`, ".+", `\{random\}`, "[A-Z2-7]{26,}").Replace(regexp.QuoteMeta(rules.TemporaryName))
		u.temporary = regexp.MustCompile("(?s)^" + pattern + "$")
	}
	return u
}

func uploadsOf(s System) *Uploads {
	if u, ok := s.(Uploader); ok {
		return u.Uploads()
	}
	return new(Uploads)
}

// temporaryName returns the base name under which a file is uploaded. unique reports that no other
// upload uses it.
func (u *Uploads) temporaryName(name string) (temporary string, unique bool) {
	if u.TemporaryName == "" {
		return halfBegin + rand.Text() + halfEnd, true
	}
	return strings.NewReplacer("{name}", path.Base(name), "{random}", rand.Text()).Replace(u.TemporaryName), strings.Contains(u.TemporaryName, "{random}")
}

// IsUploading is [IsTemporary], and also recognizes the system's upload.temporary_name.
func IsUploading(s System, name string) bool {
	pattern := uploadsOf(s).temporary
	return IsTemporary(name) || pattern != nil && pattern.MatchString(path.Base(name))
}

type uploadSystem interface {
	System
	Uploader
}

// writeDirect writes a file under its final name. Its result is not read from the server.
func writeDirect(ctx context.Context, s uploadSystem, name string, body io.Reader, replace bool) (Info, error) {
	if err := s.MakeFolder(ctx, path.Dir(name)); fatal(ctx, err) { // the folder may exist although it cannot be examined
		return Info{}, err
	}
	counted := &countingReader{Reader: body}
	if err := s.Put(ctx, name, counted, replace); err != nil {
		switch {
		case errors.Is(err, fs.ErrExist):
			return Info{}, err
		case errors.Is(err, fs.ErrNotExist):
			return Info{}, atStep(s, "uploading it", err, "check that its folder exists")
		}
		return Info{}, atStep(s, "uploading it", err, "")
	}
	return Info{Name: path.Base(name), Path: name, Size: counted.bytes, Modified: time.Now().UTC().Truncate(time.Second)}, nil
}

type countingReader struct {
	io.Reader
	bytes int64
}

// Read implements [io.Reader].
func (r *countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.bytes += int64(n)
	return n, err
}

// stepError names the step of an upload that has failed.
type stepError struct {
	step   string
	err    error
	remedy string // can be empty
}

// atStep attributes the error of an [Uploader] to a step. A failure of the connection stays as it is.
func atStep(s System, step string, err error, remedy string) error {
	if _, remote := s.(Uploader); !remote || err == nil || errors.As(err, new(*connector.Seen)) {
		return err
	}
	if errors.Is(err, fs.ErrInvalid) { // no upload setting makes the name valid
		remedy = ""
	}
	return &stepError{step, err, remedy}
}

// Error implements error.
func (e *stepError) Error() string { return e.describe(e.err.Error()) }

func (e *stepError) describe(why string) string {
	return strings.TrimSuffix(fmt.Sprintf("%s failed: %s; %s", e.step, why, e.remedy), "; ")
}

// Unwrap returns the cause.
func (e *stepError) Unwrap() error { return e.err }
