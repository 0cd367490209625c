package integration_test

import (
	"archive/zip"
	"io"
	"strings"
	"testing"
)

func TestReadersOfCSV(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deploy("readers")
	s.drop("text.csv", "k,v\n1,+A1\n1,-A1*2\n1,@anna thanks!\n1,-12.5\n1,+49 30 1234\n1,-2+3\n1,Bär\n")
	s.done(7, 0, 0)
	s.equal("program", s.read(s.out, "program-text.csv"), "+A1\r\n-A1*2\r\n@anna thanks!\r\n-12.5\r\n+49 30 1234\r\n-2+3\r\nBär\r\n")
	s.equal("spreadsheet", s.read(s.out, "sheet-text.csv"), "\ufeff'=v\r\n'+A1\r\n'-A1*2\r\n'@anna thanks!\r\n-12.5\r\n'+49 30 1234\r\n'-2+3\r\nBär\r\n")

	s.drop("other.csv", "a,b\n1,2\n3,4\n")
	s.done(0, 1, 0)

	// The filter means the entries of an archive, whatever its own name is.
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	entry, err := w.Create("text2.csv")
	s.must(err)
	_, err = io.WriteString(entry, "k,v\n1,x\n")
	s.must(err)
	s.must(w.Close())
	s.drop("archive.dat", archive.String())
	s.done(1, 0, 0)
}
