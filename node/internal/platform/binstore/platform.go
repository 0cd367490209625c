package binstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"runtime"
)

// Platform is the platform of this binary.
const Platform = runtime.GOOS + "/" + runtime.GOARCH

// platformOf reads the platform from the header of an ELF, Mach-O or PE executable. An ELF file is
// assumed to be for Linux.
func platformOf(file io.ReaderAt) (string, error) {
	var head [64]byte
	_, _ = file.ReadAt(head[:], 0) // a shorter file matches no platform
	order := binary.LittleEndian
	platform := ""
	switch {
	case bytes.HasPrefix(head[:], []byte("\x7fELF")):
		platform = map[uint16]string{0x03: "linux/386", 0x28: "linux/arm", 0x3e: "linux/amd64", 0xb7: "linux/arm64", 0xf3: "linux/riscv64"}[order.Uint16(head[18:])]
	case order.Uint32(head[:]) == 0xfeedfacf:
		platform = map[uint32]string{0x01000007: "darwin/amd64", 0x0100000c: "darwin/arm64"}[order.Uint32(head[4:])]
	case bytes.HasPrefix(head[:], []byte("MZ")):
		var machine [2]byte
		_, _ = file.ReadAt(machine[:], int64(order.Uint32(head[60:]))+4) // as above
		platform = map[uint16]string{0x8664: "windows/amd64", 0xaa64: "windows/arm64"}[order.Uint16(machine[:])]
	}
	if platform == "" {
		return "", errors.New("the file is not an executable for a supported platform; use the binary itself, not an archive or a package")
	}
	return platform, nil
}
