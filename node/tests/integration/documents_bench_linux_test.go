package integration_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// fixedWidth returns the articles in lines of 100 bytes, between a header and a trailer.
func fixedWidth(list []article) string {
	var file strings.Builder
	file.WriteString("00W1  20270301\n")
	cents := 0
	for _, a := range list {
		fmt.Fprintf(&file, "10%-12s%-50s%07d%011d+%s%-8s\n", a.sku, a.name, a.qty, a.cents, a.day.Format("20060102"), a.format("%[6]s"))
		cents += a.cents
	}
	return file.String() + fmt.Sprintf("99%09d%015d\n", len(list), cents)
}

// TestLayoutAgainstPython verifies 100 MB, and writes the few lines that have a quantity.
func TestLayoutAgainstPython(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s, list := processSite(t), articles(formatRows()*5)
	content := fixedWidth(list)
	s.deploy("layout")
	input, expected, got := s.tempFile(content), s.tempFile(""), ""
	reportAgainstPython(t, len(list), 1, func() float64 { return s.python("layout.py", input, expected) }, func() (seconds float64) {
		got, seconds = s.convert(content)
		return seconds
	})
	s.sameFile(got, s.read(expected))
	testkit.Report(t, testkit.Measured("peak RSS", s.peakMegabytes(), "MB").Under(250).Target(200))
}

// purchaseOrders returns an X12 interchange in which each order has four articles.
func purchaseOrders(list []article) string {
	var file strings.Builder
	file.WriteString("ISA*00*          *00*          *ZZ*SHOP           *ZZ*US             *270301*1000*U*00401*000000077*0*P*>~GS*PO*SHOP*US*20270301*1000*5*X*004010~")
	for n := range len(list) / 4 {
		fmt.Fprintf(&file, "ST*850*%06d~BEG*00*SA*PO%[1]d**20270301~REF*DP*38~DTM*002*20270308~N1*ST*Store %[1]d*92*0042~N3*1 Main Street~N4*Reno*NV*89501*US~", n)
		for i, a := range list[4*n : 4*n+4] {
			fmt.Fprintf(&file, "PO1*%d*%s~", i+1, a.format("%[3]d*EA*%[4]s**VP*%[1]s~PID*F****%[2]s"))
		}
		fmt.Fprintf(&file, "CTT*4~SE*17*%06d~", n)
	}
	return file.String() + fmt.Sprintf("GE*%d*5~IEA*1*000000077~", len(list)/4)
}

// TestX12AgainstNodeX12 writes the lines of orders as CSV.
func TestX12AgainstNodeX12(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s, list, modules := processSite(t), articles(formatRows()), testkit.NPM(t, "node-x12@1.7.1")
	content := purchaseOrders(list)
	s.deploy("x12")
	input, expected, got := s.tempFile(content), s.tempFile(""), ""
	theirs, ours := testkit.Medians(3, func() float64 {
		script := exec.CommandContext(t.Context(), "node", "testdata/x12.cjs", modules, input, expected)
		if out, err := script.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return (script.ProcessState.UserTime() + script.ProcessState.SystemTime()).Seconds()
	}, func() (seconds float64) {
		got, seconds = s.convert(content)
		return seconds
	})
	s.sameFile(got, s.read(expected))
	orders := float64(len(list) / 4)
	testkit.Report(t, testkit.Measured("per CPU second", orders/ours, "orders/s").Against("node-x12", orders/theirs).AtLeast(1.4).Target(2))
}

func TestX12AtTenTimesTheSize(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	var seconds, megabytes [2]float64
	for i, rows := range []int{formatRows() / 2, formatRows() * 5} {
		s := processSite(t)
		s.deploy("x12")
		_, seconds[i] = s.convert(purchaseOrders(articles(rows)))
		megabytes[i] = s.peakMegabytes()
	}
	testkit.Report(t, testkit.Measured("CPU time for ten times the orders", seconds[1]/seconds[0], "times").Under(15).Target(12))
	testkit.Report(t, testkit.Measured("peak RSS for ten times the orders", megabytes[1]/megabytes[0], "times").Under(1.5).Target(1.1))
}
