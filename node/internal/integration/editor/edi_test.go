package editor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

// steps lists each step with its qualifier, and with ! if it is required.
func (d *draft) steps() string {
	var texts []string
	for _, s := range d.Model.Steps {
		texts = append(texts, s.Name+"="+s.List.From+s.List.Where.Value+map[string]string{"": "!"}[s.List.OnMissing])
	}
	return strings.Join(texts, " ")
}

// preview returns why a message is rejected, or else a line for each row. It omits the key, and what lines repeat of the header.
func (d *draft) preview(message string) (result string) {
	d.t.Helper()
	out := d.editor.Preview(d.t.Context(), integrationapi.PreviewRequest{Model: d.Model, Sample: &integrationapi.Sample{Content: []byte(message)}})
	if out.Data == nil || len(out.Problems) > 0 {
		d.t.Fatal(out.Error, out.Problems)
	}
	if len(out.Data.Rejected) > 0 {
		return out.Data.Rejected[0].Reason
	}
	var header map[string]json.RawMessage
	var lines struct{ Rows []map[string]json.RawMessage }
	check(d.t, json.Unmarshal(out.Data.Targets[0].Records[0], &header))
	check(d.t, json.Unmarshal(out.Data.Targets[1].Records[0], &lines))
	result = rowText(header, d.Model.Targets[0].Fields, func(name string) bool { return slices.Contains(d.Model.Targets[0].SQL.Key, name) })
	for _, row := range lines.Rows {
		result += rowText(row, d.Model.Targets[1].Fields, func(name string) bool { return indexOf(d.Model.Targets[0].Fields, name) >= 0 })
	}
	return result
}

func rowText(row map[string]json.RawMessage, fields []model.Field, isOmitted func(name string) bool) string {
	var cells []string
	for _, f := range fields {
		if cell, exists := row[f.To]; exists && !isOmitted(f.To) {
			cells = append(cells, f.To+":"+strings.Trim(string(cell), `"`))
		}
	}
	return "\n" + strings.Join(cells, " ")
}

func edifact(messageType, body string) string {
	return fmt.Sprintf("UNB+UNOC:3+SHOP+US+270301:1000+7'UNH+1+%s:D:96A:UN'BGM+220+A7'%sUNT+%d+1'UNZ+1+7'", messageType, body, strings.Count(body, "'")+3)
}

func x12Order(body string) string {
	return "ISA*00*          *00*          *ZZ*SHOP           *ZZ*US             *270301*1000*U*00401*000000007*0*P*>~" +
		"GS*PO*SHOP*US*20270301*1000*7*X*004010~ST*850*0001~BEG*00*SA*A7**20270301~" +
		fmt.Sprintf("%sSE*%d*0001~GE*1*7~IEA*1*000000007~", body, strings.Count(body, "~")+3)
}

const ordersSample = "DTM+137:20270301:102'DTM+2:20270308:102'RFF+CT:K1'NAD+BY+401::9++Shop'RFF+VA:DE1'NAD+SU+402::9'NAD+DP+403::9'" +
	"LIN+1++4711:EN'IMD+F++:::Bolt'QTY+21:12:PCE'DTM+2:20270309:102'MOA+203:30'PRI+AAA:2.5'UNS+S'MOA+86:30'"

func TestOrdersByQualifier(t *testing.T) {
	d := newDraft(t, "edi-to-tables", edifact("ORDERS", ordersSample))
	d.expect("steps", d.steps(), "vat_number=NAD[].RFF[]VA document_date=DTM[]137 delivery_date=DTM[]2 contract=RFF[]CT buyer=NAD[]BY "+
		"supplier=NAD[]SU ship_to=NAD[]DP quantity=LIN[].QTY[]21! line_delivery_date=LIN[].DTM[]2 line_amount=LIN[].MOA[]203 "+
		"net_price=LIN[].PRI[]AAA! total=UNS.MOA[]86")
	later := "DTM+63:20270420:102'DTM+137:20270401:102'RFF+ON:5'NAD+IV+9::9'NAD+SU+502::9'RFF+VA:DE9'NAD+BY+501::9++Hardware:and Sons'RFF+XA:7'RFF+VA:DE2'" +
		"LIN+1++1:EN'IMD+F++:::Hex:nut'QTY+59:6'QTY+21:200:PCE'MOA+8:1'MOA+203:9'PRI+AAB:5'PRI+AAA:4.5:::100'" +
		"LIN+2++2:EN'QTY+21:1'DTM+2:20270409:102'PRI+AAA:3'UNS+S'MOA+79:11'MOA+86:12'"
	d.expect("later message", d.preview(edifact("ORDERS", later)), `
document_type:220 document_date:2027-04-01 delivery_date:null contract:null buyer_party_id:501 buyer_name:Hardware buyer_name_2:and Sons buyer_vat_number:DE2 supplier_party_id:502 supplier_vat_number:DE9 ship_to_party_id:null ship_to_name:null ship_to_name_2:null ship_to_vat_number:null total:12
line_number:1 item_number:1 item_number_type:EN description:Hex description_2:nut quantity:200 quantity_unit:PCE line_delivery_date:null line_amount:9 net_price:4.5 net_price_basis:100
line_number:2 item_number:2 item_number_type:EN description:null description_2:null quantity:1 quantity_unit:null line_delivery_date:2027-04-09 line_amount:null net_price:3 net_price_basis:null`)
	for line, want := range map[string]string{
		"PRI+AAA:3'":          "the record lacks the field LIN[].QTY[]; correct the input, or make the field optional",
		"QTY+59:6'PRI+AAA:3'": "$quantity: LIN[].QTY[] has no matching element; correct the input, or let the step continue",
		"QTY+21'PRI+AAA:3'":   "quantity: a value is required",
		"QTY+21:1'":           "the record lacks the field LIN[].PRI[]; correct the input, or make the field optional",
	} {
		d.expect(line, d.preview(edifact("ORDERS", "LIN+1++1:EN'QTY+21:1'PRI+AAA:3'LIN+2++2:EN'"+line+"UNS+S'")), want)
	}
}

func TestSingleDateHasItsQualifier(t *testing.T) {
	d := newDraft(t, "edi-to-tables", edifact("ORDERS", "DTM+137:20270301:102'LIN+1++1:EN'QTY+21:12'UNS+S'"))
	d.expect("other date", d.preview(edifact("ORDERS", "DTM+2:20270408:102'LIN+1++2:EN'QTY+21:3'UNS+S'")), `
document_type:220 document_date:null
line_number:1 item_number:2 item_number_type:EN quantity:3 quantity_unit:null line_delivery_date:null`)
}

func TestLineHasWhatTheSampleLacks(t *testing.T) {
	d := newDraft(t, "edi-to-tables", edifact("ORDERS", "DTM+2:20270301:102'LIN+1++1:EN'QTY+21:12'UNS+S'"))
	d.expect("own date and unit", d.preview(edifact("ORDERS", "DTM+2:20270401:102'LIN+1++2:EN'QTY+21:3:KGM'DTM+2:20270408:102'UNS+S'")), `
document_type:220 delivery_date:2027-04-01
line_number:1 item_number:2 item_number_type:EN quantity:3 quantity_unit:KGM line_delivery_date:2027-04-08`)
	d.expect("no item", d.preview(edifact("ORDERS", "LIN+1'PIA+5+2:SA'QTY+21:3'UNS+S'")), "item_number: a value is required")
}

func TestTestInterchangeIsMarked(t *testing.T) {
	message := edifact("ORDERS", "LIN+1++1:EN'QTY+21:12'UNS+S'")
	got := newDraft(t, "edi-to-tables", message).preview(strings.Replace(message, "+7'UNH", "+7++++++1'UNH", 1))
	if !strings.Contains(got, "test_indicator:1") {
		t.Errorf("got %s, want the test indicator", got)
	}
}

func TestDateWithTheDayFirst(t *testing.T) {
	const line = "LIN+1++1:EN'QTY+21:12'UNS+S'"
	got := newDraft(t, "edi-to-tables", edifact("ORDERS", "DTM+2:20270301:102'"+line)).preview(edifact("ORDERS", "DTM+2:01021203:4'"+line))
	if !strings.Contains(got, "is not a date in the format yyyyMMdd") {
		t.Errorf("got %s, want a rejection", got)
	}
}

func TestReferencesOfALevel(t *testing.T) {
	sample := strings.NewReplacer("ST*850", "ST*856", "BEG*00*SA*A7**20270301", "BSN*00*A7*20270301").
		Replace(x12Order("HL*1**S~REF*BM*B9~HL*2*1*I~LIN*1*VP*4711~SN1*1*24*EA~CTT*2~"))
	if got := newDraft(t, "edi-to-tables", sample).preview(sample); !strings.Contains(got, "line_bill_of_lading:B9") {
		t.Errorf("got %s, want the bill of lading", got)
	}
}

func TestX12ByQualifier(t *testing.T) {
	d := newDraft(t, "edi-to-tables", x12Order("REF*DP*12~DTM*002*20270308~N1*BY*Shop*92*B1~N1*ST*Store*92*S1~N4*Austin~PO1*1*12*EA*2.5**VP*4711~CTT*1~"))
	d.expect("steps", d.steps(), "department=REF[]DP delivery_date=DTM[]002 buyer=N1[]BY ship_to=N1[]ST line_delivery_date=PO1[].DTM[]002")
	later := "REF*IA*5~REF*DP*034~DTM*010*20270402~DTM*002*20270408~N1*BT*Office~N1*ST*Depot*92*S2~N4*Reno~PO1*1*200*EA*4.5*HP*VP*1~CTT*1~"
	d.expect("later message", d.preview(x12Order(later)), `
purpose:00 order_date:2027-03-01 line_count:1 test_indicator:P department:034 delivery_date:2027-04-08 buyer_name:null buyer_party_id:null buyer_city:null ship_to_name:Depot ship_to_party_id:S2 ship_to_city:Reno
line_number:1 quantity:200 unit:EA price:4.5 price_basis_code:HP item_number_type:VP item_number:1 line_delivery_date:null`)
	d.expect("no price", d.preview(x12Order("PO1*1*200*EA***VP*1~CTT*1~")), "price: a value is required")
}

func TestStepsOfOtherSamples(t *testing.T) {
	for _, c := range []struct{ messageType, body, want string }{
		{
			"INVOIC", "RFF+ON:1'DTM+171:20270301:102'PAT+1'DTM+13:20270401:102'LIN+1'QTY+21:5'QTY+47:4'PRI+AAB:3'PRI+AAA:2'TAX+7'MOA+124:1'UNS+S'MOA+77:9'TAX+7'MOA+124:1'",
			"order_number=RFF[]ON due_date=PAT.DTM[]13 ordered_quantity=LIN[].QTY[]21 quantity=LIN[].QTY[]47! gross_price=LIN[].PRI[]AAB " +
				"net_price=LIN[].PRI[]AAA! line_tax_amount=LIN[].TAX.MOA[]124 total=UNS.MOA[]77 tax_amount=UNS.TAX.MOA[]124",
		},
		{"DESADV", "DTM+11:20270301:102'CPS+1'LIN+1'QTY+12:4'RFF+ON:1'", "dispatch_date=DTM[]11 quantity=CPS[].LIN[].QTY[]12! line_order_number=CPS[].LIN[].RFF[]ON"},
		{"ORDERS", "RFF+CT:1'RFF+CT:2'DTM+999:20270301:102'LIN+1'QTY+113:4'PRI+AAA:2'LIN+2'QTY+113:1'UNS+S'", "quantity=LIN[].QTY[]113! net_price=LIN[].PRI[]AAA line_delivery_date=LIN[].DTM[]2"},
	} {
		d := newDraft(t, "edi-to-tables", edifact(c.messageType, c.body))
		d.expect(c.messageType, d.steps(), c.want)
		if got := d.preview(edifact(c.messageType, c.body)); !strings.Contains(got, " quantity:4") {
			t.Errorf("%s: got %s, want the quantity 4", c.messageType, got)
		}
	}
}

func TestNewSampleRetainsSteps(t *testing.T) {
	const line = "LIN+1'QTY+21:1'UNS+S'"
	d := newDraft(t, "edi-to-tables", edifact("ORDERS", "NAD+BY+1'NAD+SU+2'"+line))
	d.Model.Steps[0].Name, d.Model.Steps[1].List.Where.Value, d.Model.Steps[2].List.OnMissing = "customer", "SE", "empty"
	d.upload(edifact("ORDERS", "NAD+BY+1'NAD+SU+2'NAD+DP+3'"+line))
	d.expect("steps", d.steps(), "ship_to=NAD[]DP customer=NAD[]BY supplier=NAD[]SE quantity=LIN[].QTY[]21 line_delivery_date=LIN[].DTM[]2")
}
