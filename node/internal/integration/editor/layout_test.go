package editor

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

func padded(width int, lines ...string) (text string) {
	for _, line := range lines {
		text += fmt.Sprintf("%-*s\n", width, line)
	}
	return text
}

var (
	achFile = padded(94,
		"101 011000015 0210000212703010900A094101First Bank             Harbor Tools",
		"5200Harbor Tools                        1234567890PPDPAYROLL         270302   1021000020000001",
		"62202100002100123            0000125050               Shop North              0021000020000002",
		"627011000015A-77             0000000700               Shop South              0021000020000003",
		"820000000200032000030000000007000000001250501234567890                         021000020000001",
		"9000001000001000000020003200003000000000700000000125050",
	) + strings.Repeat(strings.Repeat("9", 94)+"\n", 4)
	abaFile = padded(120,
		"0                 01WBC       Harbor Tools              123456PAYROLL     020327",
		"1032-000    00123 530000000300Shop North                      R1                032-001      777Harbor Tools    00000000",
		"1062-000     A-77 130000001000Shop South                      R2                032-001      777Harbor Tools    00000000",
		"7999-999            000000070000000003000000001000                        000002",
	)
)

func (d *draft) previewOf(sample string) integrationapi.Preview {
	return d.editor.Preview(d.t.Context(), integrationapi.PreviewRequest{Model: d.Model, Sample: &integrationapi.Sample{Content: []byte(sample)}})
}

func TestKnownLayoutsAreRead(t *testing.T) {
	for sample, amount := range map[string]string{achFile: "0000125050", abaFile: "0000000300"} {
		d := newDraft(t, "layout-to-table", sample)
		out := d.previewOf(sample)
		if out.Data == nil || len(out.Data.Rejected) > 0 || len(out.Data.Targets[0].Records) != 2 {
			t.Fatalf("got %+v, %+v; want two rows", out, out.Data)
		}
		for _, want := range []string{`"account":"00123"`, "Shop North"} {
			if row := string(out.Data.Targets[0].Records[0]); !strings.Contains(row, want) {
				t.Errorf("%s lacks %s", row, want)
			}
		}
		if altered := d.previewOf(strings.Replace(sample, amount, "0000999999", 1)); !strings.Contains(altered.Error, "incomplete or altered") {
			t.Errorf("an altered amount: got %+v", altered)
		}
	}
}

func TestRepeatedACHFileIsSkipped(t *testing.T) {
	d := newDraft(t, "layout-to-table", achFile)
	d.upload(achFile)
	if len(d.Model.Steps) != 1 || d.Model.ChangedStep() == nil {
		t.Fatalf("got the steps %+v, want only changed", d.Model.Steps)
	}
	d.expect("problems", fmt.Sprint(d.previewOf(achFile).Problems), "[]")
}

// payments is a draft that writes a CSV file as an example shows.
func payments(t *testing.T, sample, example string) (*draft, integrationapi.Description) {
	t.Helper()
	d := newDraft(t, "file-to-table", sample)
	d.Model.Targets = []model.Target{{Name: "file", Connection: "out", Example: example, File: &model.Output{Name: "a.txt", Format: "fixed"}}}
	return d, d.describe(0)
}

func TestKnownLayoutsAreWritten(t *testing.T) {
	for example, sample := range map[string]string{
		achFile: "transaction_code,routing,account,amount,receiver_name\n" +
			"22,021000021,00123,1250.5,Shop North\n27,11000015,A-77,7,Shop South\n",
		abaFile: "bsb,account,transaction_code,amount,account_name,reference\n032-000,00123,53,3,Shop North,R1\n062-000,A-77,13,10,Shop South,R2\n",
	} {
		d, description := payments(t, sample, example)
		for i, f := range d.Model.Targets[0].Fields {
			if text := description.Examples[f.To]; text != "" && (f.Value == nil || f.Value.Template != "") {
				d.Model.Targets[0].Fields[i].Value = &model.Value{Constant: text}
			}
		}
		out := d.previewOf(sample)
		if out.Data == nil || len(out.Data.Targets[0].Files) != 1 || len(description.Questions) > 0 {
			t.Fatalf("got %+v, %+v, %+v", out, out.Data, description.Questions)
		}
		d.expect("the file", out.Data.Targets[0].Files[0].Text, example)
		if rejected := d.previewOf(strings.Replace(sample, "A-77", "", 1)).Data.Rejected; len(rejected) != 1 {
			t.Errorf("a payment without an account: got the rejections %+v", rejected)
		}
	}
}

func TestExampleOfAnotherLayout(t *testing.T) {
	d, description := payments(t, "name,amount\nBolt,12\n", "H20270301123 PAY  \nDNut   0000750\nDScrew 0012500\nT0013250\n")
	var questions []string
	for _, q := range description.Questions {
		questions = append(questions, q.Args["name"])
	}
	d.expect("decimal places to enter", strings.Join(questions, " "), "detail.number2")
	d.expect("a text after a space", description.Examples["header.text4"], "PAY")
}

func TestExampleWithHugeColumns(t *testing.T) {
	d, _ := payments(t, "name,amount\nBolt,12\n", abaFile)
	columns := d.Model.Targets[0].File.Layout[1].Columns
	columns[4].Decimals, columns[5].Width = new(math.MaxInt), math.MaxInt
	examples := d.describe(0).Examples
	d.expect("examples", examples["entry[].bsb"]+"|"+examples["entry[].amount"]+"|"+examples["entry[].account_name"], "032-000||")
}
