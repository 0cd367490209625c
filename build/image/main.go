// Command image writes the container image of a node binary as an OCI image archive. It needs no
// container runtime, and the same input gives the same bytes.
//
//	go run ./build/image -version VERSION -time UNIX_SECONDS -o FILE BINARY [DOCUMENT…]
//
// The image's architecture is that of BINARY, which must be a static Linux executable. Documents,
// such as licenses, are stored in /usr/share/doc/signalbox.
package main

import (
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	flags := flag.NewFlagSet("image", flag.ContinueOnError)
	version := flags.String("version", "", "version of the binary")
	created := flags.Int64("time", 0, "time of the image and its files, in Unix seconds")
	out := flags.String("o", "", "archive to write")
	level := flags.Int("level", gzip.DefaultCompression, "gzip compression level")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *version == "" || *created <= 0 || *out == "" || flags.NArg() == 0 {
		return errors.New("-version, -time, -o and a binary are required")
	}
	img := image{version: *version, created: time.Unix(*created, 0).UTC(), level: *level}
	archive, err := img.build(flags.Arg(0), flags.Args()[1:])
	if err != nil {
		return err
	}
	return os.WriteFile(*out, archive, 0o644) // a release artifact
}
