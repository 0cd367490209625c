package recovery

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"signalbox.internal/odb/textlimit"
)

const (
	// omissionEntry is the name of each entry whose content says which databases are missing.
	omissionEntry = "omitted"
	// maxOmissionBytes keeps the description of all omissions within an HTTP trailer and a mark.
	maxOmissionBytes = 800
)

// databaseArchive writes the part "databases": a tar archive with an entry NODE/FILE for each SQLite database.
// A node sends its own to another one in the same format.
type databaseArchive struct {
	out     *tar.Writer
	omitted omissions
}

// omissions are the reasons why a backup lacks databases.
type omissions []string

func (o omissions) String() string { return textlimit.Bytes(strings.Join(o, "; "), maxOmissionBytes) }

func (a *databaseArchive) add(header *tar.Header, content io.Reader) error {
	if err := a.out.WriteHeader(header); err != nil {
		return err
	}
	_, err := io.Copy(a.out, content)
	return err
}

func (a *databaseArchive) omit(why string) error {
	a.omitted = append(a.omitted, why)
	return a.add(&tar.Header{Name: omissionEntry, Size: int64(len(why)), Mode: 0o600}, strings.NewReader(why))
}

// merge adds the entries of another archive.
func (a *databaseArchive) merge(other io.Reader) error {
	omitted, err := readDatabases(other, func(d database, content io.Reader) error {
		return a.add(&tar.Header{Name: d.node + "/" + d.name, Size: d.size, Mode: 0o600}, content)
	})
	for _, why := range omitted {
		err = errors.Join(err, a.omit(why))
	}
	return err
}

// database is an entry of a [databaseArchive].
type database struct {
	node, name string
	size       int64
}

// readDatabases passes each database of an archive to each, and returns the archive's omissions.
func readDatabases(archive io.Reader, each func(database, io.Reader) error) (omitted omissions, err error) {
	entries := tar.NewReader(archive)
	for {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return omitted, nil
		}
		if err != nil {
			return nil, err
		}
		if header.Name == omissionEntry {
			why, err := readSmall(entries)
			if err != nil {
				return nil, err
			}
			omitted = append(omitted, string(why))
			continue
		}
		node, name, _ := strings.Cut(header.Name, "/")
		if !fs.ValidPath(header.Name) || name == "" || strings.Contains(name, "/") {
			return nil, fmt.Errorf("the database %.100q has an invalid name", header.Name)
		}
		if err := each(database{node, name, header.Size}, entries); err != nil {
			return nil, fmt.Errorf("database %s of node %s: %w", name, node, err)
		}
	}
}

// listDatabases checks an archive, and returns its databases and omissions.
func listDatabases(archive io.Reader) (all []database, omitted omissions, err error) {
	omitted, err = readDatabases(archive, func(d database, _ io.Reader) error {
		all = append(all, d)
		return nil
	})
	return all, omitted, err
}
