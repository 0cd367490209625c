package registerlist

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/wire/deviceapi"
)

const plain = "numbering=zero table=input type=int16 "

var workbook = string(xlsxtest.Workbook([][]string{{"Notes"}}, [][]string{{"Name", "Address", "Deadband"}, {"t", "7", "<c><v>1.125</v></c>"}}))

func merged(ref string) string {
	return string(xlsxtest.Workbook([][]string{{"Name", "Address", "Scale"}, {"a", "1", "0.1"}, {"b", "2"}, {"c", "3", "-", `<mergeCell ref="` + ref + `"/>`}}))
}

const sparse = "Name,Address,Type,Order,Scale,Offset,Unit\na,1,u32,cdab,0.1,-4,V\nb,3,,,,,"

// Each case has a file, options, and the open options (?NAME), rows or error that result.
var lists = map[string][3]string{
	"numbering is always asked": {"Name,Address\nt,40001", "", "?numbering"},
	"one-based":                 {"Name,Address\nt,40001\nu,0", plain + "numbering=one", "{t input:40000:int16 0 0  0 }|3: the address 0 does not exist"},
	"modicon":                   {"Tag,Register,Type\na,40001,REAL\nb,300101,U32\nc,00002,BOOL\nd,2,U16", "numbering=modicon", "{a holding:0:float32|{b input:100:uint32|{c coil:1 |5: the address"},
	"modicon and function":      {"Name,Address,Function code\nt,30001,03", "numbering=modicon", "2: the address 30001 is in the table input"},
	"table as a digit":          {"Name,Address,Table\nt,1,3", plain, "?table.3"},
	"missing table":             {"Name,Address\nt,1", "numbering=zero", "?table"},
	"marked hex":                {"Name,Address\na,0x10\nb,1Fh", plain, "{a input:16:|{b input:31:"},
	"unmarked hex is asked":     {"Name,Address\na,10\nb,1A", plain, "?radix"},
	"unmarked hex":              {"Name,Address (hex)\na,10", plain + "radix=hex", "{a input:16:"},
	"two address columns":       {"Name,Register,Address\nt,1,0", plain, "?column.address"},
	"offset may be an address":  {"Name,Register,Offset\na,40001,0\nb,40003,2", plain, "?column.offset"},
	"unknown headings":          {"Nom,Registre\nt,4", plain + "column.name=Nom column.address=Registre", "{t input:4:"},
	"German with a title":       {"Z\xe4hler\r\n\r\nBezeichnung;Adresse;Faktor;Offset;Einheit;Totband\r\nK\xfchler\x00;3;0,1;-40;\xb0C;0,5\r\n", plain, "{Kühler input:3:int16 0.1 -40 °C 0.5 }"},
	"unquoted decimal comma":    {"Name,Address,Offset,Unit\nt,1,-1,5,", plain, "2: the row has more cells"},
	"thousands are asked":       {"Name;Address;Scale\nt;1;1.000", plain, "?decimal"},
	"large scale is asked":      {"Name;Address;Scale\nt;1;10", plain, "?scale"},
	"divisor":                   {"Name;Address;Gain\nt;1;1.000\nu;2;0", plain + "decimal=comma scale=divide", "{t input:1:int16 0.001 |3: the scale must not be 0"},
	"exponent":                  {"Name;Address;Scale\nt;1;-2\nu;2;1", plain + "scale=exponent", "{t input:1:int16 0.01 |{u input:2:int16 10 "},
	"unknown words":             {"Name,Address,Type,Word order\na,1,LONG,\nb,3,float,little endian", plain, "?type.LONG|?order.little endian"},
	"lengths and bits":          {"Name,Address,Type,Size,Bit\na,1,ASCII,8,\nb,9,BOOL,1,3\nc,10,float,4,", plain, "{a input:1:string[8]|{b input:9:bit3|4: the length of float32"},
	"invalid rows":              {"Name,Address,Scale\nt,1,\nt,2,\nu,65536,\nv,,\nw,1-2,\nx,1,NaN", plain + "duplicates=first", "{t |3: row 2 has|4: all addresses|5: the row has no address|6: the address|7: the scale must"},
	"sheet is asked":            {workbook, plain, "?sheet"},
	"number cell":               {workbook, plain + "sheet=2", "{t input:7:int16 0 0  1.125 }"},
	"merged cell":               {merged("C2:C3"), plain, "{a |{b input:2:int16 0.1 |{c input:3:int16 0 "},
	"merged elsewhere":          {merged("XFD2:XFD9"), plain, "?empty.scale"},
	"invalid merge":             {merged("2:C"), plain, "the workbook is damaged"},
	"empty cells are asked":     {sparse, "numbering=zero table=input", "?empty.order|?empty.scale|?empty.offset|?empty.unit|?type"},
	"empty cells":               {sparse, plain + "type=uint32 empty.order=above empty.scale=above empty.offset=none empty.unit=above", "{a |{b input:3:uint32:cdab 0.1 0 V"},
	"division factor":           {"Title,Register,Division factor\nt,1,10", plain + "column.name=Title scale=divide", "{t input:1:int16 0.1 "},
	"types under any heading":   {"Title\tRegister type\tRegister\tWidth\nt\tMODBUS_INPUT_REGISTER\t1\ts16\nu\tholding\t2\tu32", plain, "{t input:1:int16 |{u holding:2:uint32 "},
	"types are not a length":    {"Name,Address,Type,Size\nt,1,R,u32\nu,3,RW,s16", plain, "{t input:1:uint32 |{u input:3:int16 "},
	"types are not a table":     {"Name,Address,Register type\nt,1,u32", plain, "{t input:1:uint32 "},
	"few types are asked":       {"Name,Address,Kind\nt,1,u32\nu,3,4\nv,4,4", plain, "?column.type"},
	"two columns of types":      {"Name,Address,Raw,Result\nt,1,s16,float", plain, "?column.type"},
	"bytes are asked":           {"Name,Address,Size\nt,1,s8\nu,2,u8", plain, "?type.s8|?type.u8"},
	"counts in types":           {"Name,Address,Type\nt,1,String[6]\nu,7,u32[2]", plain, "{t input:1:string[6] |{u input:7:uint32[2] "},
	"a count is no width":       {"Name,Address,Type\nt,1,int[16]", plain, "?type.int"},
	"characters are asked":      {"Name,Address,Type\nt,1,string[4]\nu,5,STR15", plain, "?strings"},
	"characters":                {"Name,Address,Type\nt,1,STRING(15)", plain + "strings=characters", "{t input:1:string[8] "},
	"length beside a count":     {"Name,Address,Type,Length\nt,1,string[20],10\nu,11,string[20],7", plain, "{t input:1:string[10] |3: the string's type"},
	"repeated names are asked":  {"Name,Address\nt,1\nt,2", plain, "?duplicates"},
	"repeated names":            {"Name,Address,Table\nt,1,input\nt,2,input\nt,2,holding\nu,3,input\nt,1,input", plain + "duplicates=address", "{t 1 input|{t input:2:int16 input|{t holding:2:int16 holding|{u input|6: row 2 has"},
	"reserved addresses":        {"Name,Address,Type\nRESERVED,1-4,u16\nReserved,5,\nt,6,u16", plain, "{t "},
	"comma in a title":          {"Export 2\nModels: A, B, C\nTitle;Register;Size\n\"t, left\";4;s16;\nu;5;u16;", plain, "{t, left input:4:int16 |{u input:5:uint16 "},
	"semicolon in a title":      {"Models: A; B\nName,Address\nt,4", plain, "{t input:4:"},
	"markers":                   {"Name;Address;Type;Invalid value\na;1;s32;0x8000 0000\nb;3;u16;FFFFh, 0\nc;4;float;-999,9\nd;6;float;NaN\ne;8;s16;0xFFFFFFFF", plain, "{a input:1:int32 0 0  0 0x80000000}|{b input:3:uint16 0 0  0 0xFFFF 0}|{c input:4:float32 0 0  0 -999.9}|{d input:6:float32 0 0  0 }|6: the no-value marker"},
	"unmarked marker is asked":  {"Name,Address,NaN\nt,1,8000", plain, "?markers"},
	"no header":                 {"t,1\nu,2", plain, "expected a header"},
	"empty":                     {"", plain, "expected a header"},
	"misspelled value":          {"Name,Address\nt,1", "numbering=1", "the option numbering must be"},
	"misspelled option":         {"Name,Address\nt,1", plain + "column.scael=Name", "unknown option"},
	"too many rows":             {"Name,Address\n" + strings.Repeat("t,1\n", maxRows), plain, "the list has more than"},
	"too large":                 {strings.Repeat(" ", maxFile+1), plain, "the file is larger"},
}

func parse(file, options string) (deviceapi.RegisterList, error) {
	in := deviceapi.RegisterImport{File: []byte(file), Options: map[string]string{}}
	for option := range strings.FieldsSeq(options) {
		name, value, _ := strings.Cut(option, "=")
		in.Options[name] = value
	}
	return Parse(in)
}

func describe(list deviceapi.RegisterList, err error) (lines []string) {
	if err != nil {
		return []string{err.Error()}
	}
	for _, o := range list.Options {
		if o.Value == "" {
			lines = append(lines, "?"+o.Name)
		}
	}
	for _, r := range list.Rows {
		if r.Register == nil {
			lines = append(lines, fmt.Sprintf("%d: %s", r.Row, r.Error))
		} else {
			lines = append(lines, fmt.Sprint(*r.Register))
		}
	}
	return lines
}

func TestParse(t *testing.T) {
	for name, c := range lists {
		if got, want := describe(parse(c[0], c[1])), strings.Split(c[2], "|"); !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range lists {
		if len(c[0]) < 10_000 {
			f.Add(c[0], c[1])
		}
	}
	f.Fuzz(func(t *testing.T, file, options string) {
		list, _ := parse(file, options)
		if _, err := json.Marshal(list); err != nil {
			t.Error(err)
		}
	})
}
