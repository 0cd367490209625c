//go:build !unix

package folder

import (
	"io/fs"
	"os"
)

func inheritGroup(*os.Root, string, fs.FileInfo) {}
