package s3

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/minio/minio-go/v7"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/connector/file/remote"
)

// A download fetches ranges concurrently.
const (
	blockSize   = 2 << 20
	blocksAhead = 3
)

// key returns the key of a file.
func (l *link) key(name string) (string, error) {
	const maxKey = 1024
	key := l.prefix + file.DecodeName(name)
	switch {
	case !remote.Inside(name):
		return "", remote.ErrOutside
	case !utf8.ValidString(key) || len(key) > maxKey || strings.TrimSpace(key) == "":
		return "", fmt.Errorf("an object key must be valid UTF-8 of at most %d bytes, and not blank", maxKey)
	}
	return key, nil
}

// folderKey returns the prefix of the files in a folder.
func (l *link) folderKey(name string) (string, error) {
	if name == "." {
		return l.prefix, nil
	}
	key, err := l.key(name)
	return key + "/", err
}

// infoOf drops the fraction of a second, which listings have and headers lack.
func infoOf(name string, o *minio.ObjectInfo) file.Info {
	info := remote.Info(name, o.Size, o.LastModified.Truncate(time.Second), false)
	info.Version = o.ETag
	return info
}

// objects lists a prefix page by page, until visit returns false.
func (l *link) objects(ctx context.Context, prefix string, pageSize int, visit func(*minio.ObjectInfo) bool) error {
	return l.call(ctx, func(ctx context.Context) error {
		count := 0
		for o := range l.core.ListObjectsIter(ctx, l.bucket, minio.ListObjectsOptions{Prefix: prefix, MaxKeys: pageSize, FetchOwner: new(false)}) {
			if count++; count > remote.MaxEntries {
				return remote.ErrListing
			}
			if o.Err != nil || !visit(&o) {
				return o.Err
			}
		}
		return ctx.Err() // the library ends a canceled listing as if it were complete
	})
}

// List implements [file.System], as the methods below do. A folder without objects is empty.
func (l *link) List(ctx context.Context, folder string) (all []file.Info, err error) {
	prefix, err := l.folderKey(folder)
	if err != nil {
		return nil, err
	}
	err = l.objects(ctx, prefix, 0, func(o *minio.ObjectInfo) bool {
		name, inside := strings.CutPrefix(o.Key, prefix)
		name, isFolder := strings.CutSuffix(name, "/")
		if inside && remote.Plain(name) {
			info := infoOf(path.Join(folder, file.EncodeName(name)), o)
			info.Folder = isFolder
			all = append(all, info)
		}
		return true
	})
	return all, err
}

func (l *link) head(ctx context.Context, name string) (o minio.ObjectInfo, err error) {
	key, err := l.key(name)
	if err != nil {
		return o, err
	}
	err = l.call(ctx, func(ctx context.Context) (err error) {
		o, err = l.core.StatObject(ctx, l.bucket, key, minio.StatObjectOptions{})
		return err
	})
	if errors.Is(err, fs.ErrPermission) { // a response to HEAD does not say whether the credentials are wrong
		if _, cause := l.children(ctx, "."); cause != nil && !errors.Is(cause, fs.ErrPermission) {
			return o, cause
		}
	}
	return o, err
}

// children returns up to two keys in a folder, which can include the folder's own.
func (l *link) children(ctx context.Context, folder string) (keys []string, err error) {
	prefix, err := l.folderKey(folder)
	if err != nil {
		return nil, err
	}
	err = l.objects(ctx, prefix, 2, func(o *minio.ObjectInfo) bool {
		keys = append(keys, strings.TrimPrefix(o.Key, prefix))
		return len(keys) < 2
	})
	return keys, err
}

func (l *link) Stat(ctx context.Context, name string) (file.Info, error) {
	if name != "." {
		if o, err := l.head(ctx, name); !errors.Is(err, fs.ErrNotExist) {
			return infoOf(name, &o), err
		}
	}
	keys, err := l.children(ctx, name)
	_, seen := errors.AsType[*connector.Seen](err)
	switch {
	case name == "." && l.spec.Upload.Direct && errors.Is(err, fs.ErrPermission):
	case name == "." && err != nil && !seen && ctx.Err() == nil:
		err = connector.Unavailable(l.host.Name(), false, connector.AtStep(connector.StepPermission,
			fmt.Errorf("cannot list the bucket: %w; check tls.mode, the credentials and their permission s3:ListBucket, or set upload.direct=true for a write-only bucket", err)))
	case name != "." && (err == nil && len(keys) == 0 || errors.Is(err, fs.ErrPermission)):
		err = fs.ErrNotExist
	}
	return remote.Info(name, 0, time.Time{}, true), err
}

func (l *link) Read(ctx context.Context, name string, offset, length int64) ([]byte, error) {
	return remote.Read(ctx, l, name, offset, length)
}

// Open returns a reader that fails if the object is replaced.
func (l *link) Open(ctx context.Context, name string) (file.Reader, error) {
	o, err := l.head(ctx, name)
	if err != nil {
		return nil, err
	}
	return remote.NewReader(ctx, remote.Content{
		Info: infoOf(name, &o), BlockSize: blockSize, Ahead: blocksAhead, Release: func() {},
		Fetch: func(ctx context.Context, p []byte, offset int64) (int, error) {
			return l.fetch(ctx, l.prefix+file.DecodeName(name), o.ETag, p, offset)
		},
	}), nil
}

func (l *link) Remove(ctx context.Context, name string) error {
	info, err := l.Stat(ctx, name) // a deletion succeeds also if there is no object
	if err != nil {
		return err
	}
	key := l.prefix + file.DecodeName(name)
	if info.Folder {
		if keys, err := l.children(ctx, name); err != nil || len(keys) != 1 || keys[0] != "" {
			return cmp.Or(err, remote.ErrNotEmpty)
		}
		key += "/"
	}
	return l.delete(ctx, key)
}

func (l *link) delete(ctx context.Context, key string) error {
	return l.call(ctx, func(ctx context.Context) error {
		return l.core.RemoveObject(ctx, l.bucket, key, minio.RemoveObjectOptions{})
	})
}

// MakeFolder only checks the name, because a folder exists through its objects.
func (l *link) MakeFolder(_ context.Context, name string) error {
	_, err := l.folderKey(name)
	return err
}
