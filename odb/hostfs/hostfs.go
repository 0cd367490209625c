// Package hostfs covers the differences between the file systems of Windows and Unix: files that
// are in use, forbidden names and access control lists.
//
// Windows cannot rename, replace or delete a file that is open, or the directory that contains it.
// Close your own handles first. The functions here wait for those of other programs, such as a
// virus scanner.
//
// It is shared by the libraries, the node and the desktop app, which is why it is not in an
// internal folder.
package hostfs

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"
)

const (
	onWindows = runtime.GOOS == "windows"

	// retryLimit is the total delay after which an operation on a busy file fails.
	retryLimit = 2 * time.Second
	maxDelay   = 100 * time.Millisecond
)

// Retry runs op. On Windows, it repeats op for about two seconds while a file is in use.
func Retry(op func() error) error { return retry(op, IsBusy) }

func retry(op func() error, temporary func(error) bool) error {
	var waited time.Duration
	for delay := time.Millisecond; ; delay = min(2*delay, maxDelay) {
		err := op()
		if err == nil || waited >= retryLimit || !temporary(err) {
			return err
		}
		time.Sleep(delay)
		waited += delay
	}
}

// Rename is [os.Rename] with [Retry].
func Rename(from, to string) error { return Retry(func() error { return os.Rename(from, to) }) }

// Remove is [os.Remove] with [Retry].
func Remove(path string) error { return Retry(func() error { return os.Remove(path) }) }

// RemoveAll is [os.RemoveAll] with [Retry].
func RemoveAll(path string) error {
	return retry(func() error { return os.RemoveAll(path) }, func(err error) bool {
		// A directory is not empty until the last handle of each deleted file is closed.
		return IsBusy(err) || onWindows && errors.Is(err, fs.ErrExist)
	})
}

// Truncate is [os.File.Truncate] with [Retry]. It also works for a file that was opened with
// [os.O_APPEND], whose handle lacks the necessary right on Windows.
func Truncate(f *os.File, size int64) error {
	return Retry(func() error {
		err := f.Truncate(size)
		if onWindows && errors.Is(err, fs.ErrPermission) {
			return os.Truncate(f.Name(), size)
		}
		return err
	})
}

// ReadFile is [os.ReadFile] with [Retry], for a file that may be replaced at the same time.
func ReadFile(path string) (content []byte, err error) {
	err = Retry(func() (err error) {
		content, err = os.ReadFile(path)
		return err
	})
	return content, err
}

// Open opens a file for reading so that, unlike with [os.Open] on Windows, it can be deleted while
// it is being read. The file must not be a link.
func Open(path string) (f *os.File, err error) {
	if !onWindows {
		return os.Open(path)
	}
	err = Retry(func() (err error) {
		f, err = os.OpenInRoot(filepath.Dir(path), filepath.Base(path)) // it sets FILE_SHARE_DELETE
		return err
	})
	return f, err
}

// Unlink removes the name of an open file, so that a crash leaves nothing behind. If it returns
// false, as it does on Windows, the caller must remove the file after closing it.
func Unlink(f *os.File) bool { return !onWindows && os.Remove(f.Name()) == nil }
