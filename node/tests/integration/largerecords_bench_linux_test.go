package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestLargeRecordsStayWithinMemory delivers files whose batches would need gigabytes if only their rows were counted.
func TestLargeRecordsStayWithinMemory(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	t.Setenv("GOMEMLIMIT", "200MiB")
	const maxMegabytes = 250
	s := processSite(t)
	const header, row = "sku,name,qty,price,day,status", "A,%s,1,2.5,2027-01-08,active"
	converts := func(what, content string) {
		t.Helper()
		result, _ := s.convert(content)
		rows := strings.Count(content, "\n") - 1
		s.done(int64(rows), 0, 0)
		s.equal("the lines of "+what, strings.Count(result, "\n"), rows)
		testkit.Report(t, testkit.Measured("peak RSS for "+what, s.peakMegabytes(), "MB").Under(maxMegabytes))
	}
	// A target can have 1,000 fields.
	s.deploy("formats", "format: csv, for: program", "format: jsonl", "    fields:\n", "    fields:\n"+numbered(990, "      - {to: c%d, value: c%[1]d}\n", ""))
	converts("5,000 columns", header+","+numbered(5000, "c%d", ",")+"\n"+strings.Repeat(fmt.Sprintf(row, "a")+strings.Repeat(",1", 5000)+"\n", 2000))
	s.deployFormats("csv", "jsonl")
	converts("rows of 3 MB", header+"\n"+strings.Repeat(fmt.Sprintf(row, strings.Repeat("x", 3_000_000))+"\n", 100))

	s.dropLarge(header + "\n" + fmt.Sprintf(row, strings.Repeat("x", 50_000_000)) + "\n")
	s.failed("line 2: the record is larger than the limit of 4194304 bytes")
	testkit.Report(t, testkit.Measured("peak RSS for a record of 50 MB", s.peakMegabytes(), "MB").Under(maxMegabytes))
}
