package archive

import (
	"archive/zip"
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// Limits of an entry's name.
const (
	maxNameBytes   = 4096
	maxNameFolders = 64
)

// decodeName returns the name of an entry as UTF-8. If label does not explain a name that is not in Unicode, it returns
// an error together with the name in code page 437, the default of the format.
func decodeName(h *zip.FileHeader, label string) (string, error) {
	const flagUTF8, creatorDOS = 1 << 11, 0
	if name, ok := unicodePath(h); ok {
		return name, nil
	}
	// Tools on macOS and Linux write UTF-8 without the flag.
	hasCodePage := label != "" && h.Flags&flagUTF8 == 0 && h.CreatorVersion>>8 == creatorDOS
	if !hasCodePage && utf8.ValidString(h.Name) {
		return h.Name, nil
	}
	if name, err := charset.UTF8(label, []byte(h.Name)); err == nil {
		return string(name), nil
	}
	name, _ := charmap.CodePage437.NewDecoder().String(h.Name) // defined for every byte
	return name, fault.New(CodeUnsupported, "the name of the zip entry %s is not in %s", fault.Quote(name), cmp.Or(label, "UTF-8"))
}

// unicodePath returns the name in the Unicode path field (APPNOTE 4.6.9). Its checksum differs if a tool has renamed the
// entry without updating the field.
func unicodePath(h *zip.FileHeader) (name string, ok bool) {
	const tagUnicodePath, headerBytes, version, nameOffset = 0x7075, 4, 1, 5
	for extra := h.Extra; len(extra) >= headerBytes; {
		tag, end := binary.LittleEndian.Uint16(extra), headerBytes+int(binary.LittleEndian.Uint16(extra[2:]))
		if end > len(extra) {
			break
		}
		field := extra[headerBytes:end]
		if tag == tagUnicodePath && len(field) > nameOffset && field[0] == version {
			isCurrent := binary.LittleEndian.Uint32(field[1:]) == crc32.ChecksumIEEE([]byte(h.Name))
			return string(field[nameOffset:]), isCurrent && utf8.Valid(field[nameOffset:])
		}
		extra = extra[end:]
	}
	return "", false
}

// cleanName returns a relative path without "..". Folders have the empty name.
func cleanName(name string) string {
	name = strings.ReplaceAll(name, `\`, "/")
	if strings.HasSuffix(name, "/") {
		return ""
	}
	return path.Clean("/" + name)[1:]
}

func checkNameLimits(name string) error {
	if len(name) <= maxNameBytes && strings.Count(name, "/") <= maxNameFolders {
		return nil
	}
	return fault.New(fault.Limit, "the name of the zip entry %s has more than %d levels of folders or %d bytes; create the archive with shorter paths",
		fault.Quote(name), maxNameFolders, maxNameBytes)
}

func isMetadata(name string) bool {
	base := path.Base(name)
	return slices.Contains(strings.Split(name, "/"), "__MACOSX") || strings.HasPrefix(base, "._") ||
		base == ".DS_Store" || strings.EqualFold(base, "Thumbs.db") || strings.EqualFold(base, "desktop.ini")
}
