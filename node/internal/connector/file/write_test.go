package file

import (
	"context"
	"io"
	"io/fs"
	"testing"

	"signalbox.internal/build/testkit"
)

// consumed is a folder from which a partner removes each file as soon as it is published.
type consumed struct {
	System
	sizes map[string]int64
}

func (consumed) MakeFolder(context.Context, string) error { return nil }

func (c consumed) Create(_ context.Context, name string, body io.Reader) (err error) {
	c.sizes[name], err = io.Copy(io.Discard, body)
	return err
}

func (c consumed) Stat(_ context.Context, name string) (Info, error) {
	if size, ok := c.sizes[name]; ok {
		return Info{Name: name, Path: name, Size: size}, nil
	}
	return Info{}, fs.ErrNotExist
}

func (c consumed) Rename(_ context.Context, from, _ string) error {
	delete(c.sizes, from)
	return nil
}

func TestPublishedFileIsConsumedAtOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	s, want := consumed{sizes: map[string]int64{"draft": 3}}, Info{Name: "a.csv", Path: "out/a.csv", Size: 3}
	if got, err := write(t.Context(), s, nil, &writeArgs{pathArgs: pathArgs{Path: want.Path}, Text: new("a,b")}); err != nil || got != want {
		t.Errorf("write returns %+v, %v", got, err)
	}
	if got, err := move(t.Context(), s, nil, &moveArgs{pathArgs: pathArgs{Path: "draft"}, To: want.Path}); err != nil || got != want {
		t.Errorf("move returns %+v, %v", got, err)
	}
}
