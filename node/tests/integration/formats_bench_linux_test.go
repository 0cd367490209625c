package integration_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// formatRows returns the size of the inputs. With -short, they are small, and only the results are checked.
func formatRows() int {
	if testing.Short() {
		return 4000
	}
	return 200_000
}

func (a article) format(layout string) string {
	status := "active"
	if a.deleted {
		status = "deleted"
	}
	return fmt.Sprintf(layout, a.sku, a.name, a.qty, fmt.Sprintf("%d.%02d", a.cents/100, a.cents%100), a.day.Format(time.DateOnly), status)
}

func formatAll(list []article, layout, separator string) string {
	texts := make([]string, len(list))
	for i, a := range list {
		texts[i] = a.format(layout)
	}
	return strings.Join(texts, separator)
}

// articlesAs returns a list in a format. In the format orders, each XML record has four articles as its lines.
func articlesAs(format string, list []article) string {
	const object = `{"sku": %q, "name": %q, "qty": %d, "price": %s, "day": %q, "status": %q}`
	switch format {
	case "csv":
		return "sku,name,qty,price,day,status\n" + formatAll(list, "%s,\"%s\",%d,%s,%s,%s\n", "")
	case "json":
		return "[" + formatAll(list, object, ",\n") + "]"
	case "jsonl":
		return formatAll(list, object+"\n", "")
	case "xml":
		const element = "<article><sku>%s</sku><name>%s</name><qty>%d</qty><price>%s</price><day>%s</day><status>%s</status></article>\n"
		return "<articles>\n" + formatAll(list, element, "") + "</articles>\n"
	}
	var orders strings.Builder
	for lines := range slices.Chunk(list, 4) {
		orders.WriteString(lines[3].format(`<order number="N%[1]s"><customer><name>Weiß &amp; Söhne %[3]d</name><city>Ulm</city></customer>` +
			"<day>%[5]s</day><status>%[6]s</status>\n  <lines>"))
		orders.WriteString(formatAll(lines, "\n    <line><sku>%[1]s</sku><qty>%[3]d</qty><price>%[4]s</price></line>", "") + "</lines></order>\n")
	}
	return "<orders>\n" + orders.String() + "</orders>\n"
}

// deployFormats deploys the integration that converts between two formats.
func (s *site) deployFormats(source, target string) {
	s.t.Helper()
	if source == "orders" {
		s.deploy("formatsorders")
		return
	}
	if target == "csv" {
		target += ", for: program"
	}
	replacements := []string{"format: csv, for: program", "format: " + target}
	switch source {
	case "query":
		replacements = append(replacements, "  format: csv\n  decimal: point\n", "  query: {connection: db, sql: 'SELECT * FROM articles ORDER BY sku'}\n",
			"  channel: {transport: file", "  job: {cron: '0 2 * * *', start: '2099-01-01 00:00'} #")
	case "xml":
		source += "\n  records: articles.article[]"
	}
	s.deploy("formats", append(replacements, "  format: csv", "  format: "+source)...)
}

// convert delivers a file, and returns the result and the node's CPU seconds.
func (s *site) convert(content string) (result string, seconds float64) {
	s.t.Helper()
	seconds = s.nodeCPU(func() { s.dropLarge(content) })
	return s.takeOutput("result-*"), seconds
}

var paddedFraction = regexp.MustCompile(`\.0+\b|(\.\d*[1-9])0+\b`)

// sameFile fails unless two files are equal, except for their line ends and the zeros that end a fraction.
func (s *site) sameFile(got, want string) {
	s.t.Helper()
	linesOf := func(file string) []string {
		return strings.Split(paddedFraction.ReplaceAllString(strings.ReplaceAll(file, "\r", ""), "$1"), "\n")
	}
	gotLines, wantLines := linesOf(got), linesOf(want)
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			s.t.Fatalf("line %d is %.300q; want %.300q", i+1, gotLines[i], wantLines[i])
		}
	}
	s.equal("the number of lines", len(gotLines), len(wantLines))
}

// reportAgainstPython calls two functions that return CPU seconds in turns, and reports their rates.
func reportAgainstPython(t *testing.T, rows int, target float64, python, node func() float64) {
	t.Helper()
	if testing.Short() {
		python()
		node()
		return
	}
	theirs, ours := testkit.Medians(3, python, node)
	rate := testkit.Measured("per CPU second", float64(rows)/ours, "rows/s").Against("Python", float64(rows)/theirs)
	testkit.Report(t, rate.AtLeast(0.7*target).Target(target))
}

// TestFormatsAgainstPython converts a file with a filter and a computed value.
func TestFormatsAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	list := articles(formatRows())
	for _, c := range []struct {
		source, target string
		ratio          float64
	}{{"csv", "jsonl", 2}, {"csv", "csv", 1}, {"csv", "json", 1}, {"csv", "xml", 1}, {"json", "csv", 1}, {"jsonl", "csv", 1}, {"xml", "csv", 1}, {"orders", "csv", 1}} {
		t.Run(c.source+" to "+c.target, func(t *testing.T) {
			s, content := processSite(t), articlesAs(c.source, list)
			s.deployFormats(c.source, c.target)
			input, expected, got := s.tempFile(content), s.tempFile(""), ""
			reportAgainstPython(t, len(list), c.ratio, func() float64 {
				return s.python("formats.py", c.source, c.target, input, expected)
			}, func() (seconds float64) {
				got, seconds = s.convert(content)
				return seconds
			})
			s.sameFile(got, s.read(expected))
			testkit.Report(t, testkit.Measured("peak RSS", s.peakMegabytes(), "MB").Under(250).Target(200))
		})
	}
}

// TestWorkbookSpeed converts CSV to a workbook, and that back to CSV. Python's standard library can do neither.
func TestWorkbookSpeed(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s, list := processSite(t), activeArticles(articles(formatRows()))
	content := articlesAs("csv", list)
	s.deploy("formats", "format: csv, for: program", "format: xlsx", "      - {to: worth", "      - {to: status, value: status} #")
	workbook, writing := s.convert(content)
	s.deployFormats("xlsx", "csv")
	got, reading := s.convert(workbook)
	expected := s.tempFile("")
	s.python("formats.py", "csv", "csv", s.tempFile(content), expected)
	s.sameFile(got, s.read(expected))
	testkit.Report(t, testkit.Measured("CSV to xlsx, per CPU second", float64(len(list))/writing, "rows/s"))
	testkit.Report(t, testkit.Measured("xlsx to CSV, per CPU second", float64(len(list))/reading, "rows/s"))
	testkit.Report(t, testkit.Measured("peak RSS", s.peakMegabytes(), "MB").Under(250).Target(200))
}

// withDatabase adds the CPU seconds of a database server to those that a function returns.
func (s *site) withDatabase(db database, work func() float64) float64 {
	s.t.Helper()
	before := s.cpuSeconds(db.server.PID())
	return work() + s.cpuSeconds(db.server.PID()) - before
}

// TestQueryAgainstPython exports a table to CSV.
func TestQueryAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s, list := processSite(t), articles(formatRows())
	db := s.useDatabase("postgres", defaultSettings["postgres"]...)
	s.exec(db, "CREATE TABLE articles (sku text PRIMARY KEY, name text, qty integer, price numeric(10,2), day date, status text)")
	for some := range slices.Chunk(list, 5000) {
		s.exec(db, "INSERT INTO articles VALUES "+formatAll(some, "('%s', '%s', %d, %s, '%s', '%s')", ", "))
	}
	s.exec(db, "VACUUM ANALYZE articles")
	s.deployFormats("query", "csv")
	expected, got, written := s.tempFile(""), "", len(activeArticles(list))
	export := func() {
		s.runJob()
		testkit.Succeeds(t, func() error { // asking the node would use its CPU
			if len(s.files("result-*")) == 0 {
				return fmt.Errorf("%s has no result", s.out)
			}
			return nil
		})
	}
	reportAgainstPython(t, len(list), 1, func() float64 {
		return s.withDatabase(db, func() float64 { return s.python("formats.py", "query", "csv", s.pythonSettings(db), expected) })
	}, func() float64 {
		seconds := s.withDatabase(db, func() float64 { return s.nodeCPU(export) })
		s.done(int64(written), int64(len(list)-written), 0)
		got = s.takeOutput("result-*")
		return seconds
	})
	s.sameFile(got, s.read(expected))
}

// sparseContacts returns the columns of a table, and a CSV file for it in which a fifth of the cells is empty.
func sparseContacts(count int) (columns, content string) {
	names := strings.Fields("name street street2 postcode city phone mobile fax mail vat")
	columns = "id varchar(20) PRIMARY KEY, " + strings.Join(names, " varchar(60), ") +
		" varchar(60), terms integer, credit numeric(10,2), discount numeric(10,2), since date"
	var file strings.Builder
	file.WriteString("id," + strings.Join(names, ",") + ",terms,credit,discount,since\n")
	random := rand.New(rand.NewPCG(1, 1))
	for i, a := range articles(count) {
		fmt.Fprint(&file, "C", i)
		for cell := range strings.SplitSeq(a.format(strings.Repeat("%[1]s,", len(names))+"%[3]d,%[4]s,%[4]s,%[5]s"), ",") {
			if file.WriteByte(','); random.IntN(5) > 0 {
				file.WriteString(cell)
			}
		}
		file.WriteByte('\n')
	}
	return columns, file.String()
}

// TestSparseAgainstPython upserts rows whose empty cells retain the stored values. The table has half of their keys.
func TestSparseAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s, count := processSite(t), formatRows()/10
	db := s.useDatabase("postgres", defaultSettings["postgres"]...)
	columns, content := sparseContacts(count)
	s.exec(db, "CREATE TABLE contacts ("+columns+")")
	s.deploy("sparse")
	const digest = "SELECT md5(string_agg(contacts::text, ';' ORDER BY id)) FROM contacts"
	load := func(work func() float64) float64 {
		s.exec(db, "TRUNCATE contacts",
			fmt.Sprintf("INSERT INTO contacts (id, name, fax, terms) SELECT 'C' || i, 'old', 'old', 30 FROM generate_series(0, %d, 2) i", count-1), "ANALYZE contacts")
		return s.withDatabase(db, work)
	}
	input, expected := s.tempFile(content), ""
	reportAgainstPython(t, count, 1.2, func() float64 {
		seconds := load(func() float64 { return s.python("sparse.py", s.pythonSettings(db), input) })
		s.must(db.client.QueryRowContext(t.Context(), digest).Scan(&expected))
		return seconds
	}, func() float64 {
		seconds := load(func() float64 { return s.nodeCPU(func() { s.dropLarge(content) }) })
		s.hasRows(db, digest, expected)
		return seconds
	})
}

// TestPeakMemoryOfFiles converts a file, and one with ten times the rows.
func TestPeakMemoryOfFiles(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s := processSite(t)
	s.deployFormats("csv", "jsonl")
	peak := func(rows int) float64 {
		list := articles(rows)
		result, _ := s.convert(articlesAs("csv", list))
		s.equal("the number of lines", strings.Count(result, "\n"), len(activeArticles(list)))
		return s.peakMegabytes()
	}
	small, large := peak(formatRows()), peak(10*formatRows())
	testkit.Report(t, testkit.Measured("peak RSS for ten times the rows", large, "MB").Under(250).Target(200))
	if !testing.Short() {
		testkit.Report(t, testkit.Measured("its growth", large, "MB").Against("a tenth", small).AtMost(1.25).Target(1.1))
	}
}
