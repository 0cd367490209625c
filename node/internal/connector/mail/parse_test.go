package mail_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/mail"
)

func parse(raw string) (*mail.Message, error) { return mail.Parse([]byte(raw), "windows-1252", 1<<20) }

func mustParse(t *testing.T, raw string) *mail.Message {
	t.Helper()
	m, err := parse(raw)
	if err != nil {
		t.Fatalf("%q: %v", raw, err)
	}
	return m
}

const order = `From: =?iso-8859-1?Q?M=FCller=2C_J=F6rg?= <joerg@example.com>
To: orders@example.org, "Sales, North" <north@example.org>
Date: Mon, 4 Jan 2027 09:30:00 +0100 (CET)
Subject: Order
 17
Message-ID: <17@example.com>
Received: first
Received: second
Content-Type: multipart/mixed; boundary="outer"

Preamble
--outer
Content-Type: multipart/alternative; boundary=outer-2

--outer-2
Content-Type: text/plain; charset=iso-8859-15
Content-Transfer-Encoding: quoted-printable

Gr=FC=DFe, 5 =A4=
 each
--outer is no boundary
--outer-2
Content-Type: multipart/related; boundary=r

--r
Content-Type: text/html; charset=utf-8

<img src="cid:logo">
--r
Content-Type: image/png
Content-ID: <logo>
Content-Transfer-Encoding: base64

iVBO
Rw==
--r--
--outer-2--
--outer  
Content-Type: text/csv; charset=windows-1252
Content-Disposition: attachment; filename="order.csv"
Content-Transfer-Encoding: base64

/A==
--outer
Content-Type: message/rfc822

Subject: forwarded
--outer--
Epilogue
`

func TestParse(t *testing.T) {
	for _, raw := range []string{
		order, strings.ReplaceAll(order, "\n", "\r\n"), "\ufeff" + order,
		"From joerg@example.com Mon Jan  4 09:30:00 2027\n" + order, "From joerg@example.com\n" + order,
		strings.Replace(order, "Date:", "no colon\n continued: here\nDate:", 1),
	} {
		m := mustParse(t, raw)
		got := fmt.Sprintf("%s|%s|%q|%q|%s|%q|%s|%q", m.MessageID, m.Date, m.From, m.To, m.Subject, m.Text, m.HTML, m.Headers["received"])
		for _, a := range m.Attachments {
			got += fmt.Sprintf("\n%s|%s|%s|%t|%d|%q", a.Name, a.Blob.Type, a.ContentID, a.Inline, a.Size, a.Content)
		}
		want := `17@example.com|2027-01-04T09:30:00+01:00|{"Müller, Jörg" "joerg@example.com"}|[{"" "orders@example.org"} {"Sales, North" "north@example.org"}]|` +
			`Order 17|"Grüße, 5 € each\n--outer is no boundary"|<img src="cid:logo">|["first" "second"]
attachment-1.png|image/png|logo|true|4|"\x89PNG"
order.csv|text/csv; charset=windows-1252||false|1|"\xfc"
attachment-3.eml|message/rfc822||false|18|"Subject: forwarded"`
		if got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

func TestSubjects(t *testing.T) {
	for raw, want := range map[string]string{
		"=?UTF-8?B?w6Q=?= and =?utf-8?q?=C3=B6?=":                       "ä and ö",
		"=?utf-8?q?=C3?=\r\n =?utf-8?q?=A4?=":                           "ä",
		"=?shift_jis?B?kw==?= =?Shift_JIS?B?+pZ7?=":                     "日本",
		"=?ISO-2022-JP?B?GyRCRnwbKEI=?= =?ISO-2022-JP?B?GyRCS1wbKEI=?=": "日本",
		"=?koi8-r?B?+sHLwdo=?= =?windows-1250?Q?_=B3?=":                 "Заказ ł",
		"=?utf-7?Q?+APw?= =?utf-7?Q?ber?=":                              "über",
		"=?gb2312?B?tqm1pQ==?=":                                         "订单",
		"=?ks_c_5601-1987?B?wda5rg==?=":                                 "주문",
		"=?iso-8859-1*de?Q?=80?=":                                       "€",
		"=?utf-8?B?w6Q?=":                                               "ä",
		"=?UTF-8?B?QXVmdHLDpGdlL?= =?UTF-8?B?mNzdg==?=":                 "Aufträge.csv",
		"=?utf-8?B?w6Q?= =?utf-8?B?w6Q?= =?utf-8?B?w6Q=?=":              "äää",
		"=?iso-8859-1?Q?M\xfcller?= \xe4":                               "Müller ä",
		"=?koi8-r?Q?\xfa=C1?=":                                          "За",
		"=?iso-8859-1?Q?Müller?=":                                       "Müller",
		"Gr\xfc\xdfe":                                                   "Grüße",
		"Grüße":                                                         "Grüße",
		"a =?no-such-set?Q?=FF?= b":                                     "a =?no-such-set?Q?=FF?= b",
		"=?utf-8?B?!?= 100% =?":                                         "=?utf-8?B?!?= 100% =?",
	} {
		if got := mustParse(t, "Subject: "+raw+"\r\n\r\n").Subject; got != want {
			t.Errorf("%q is %q, want %q", raw, got, want)
		}
	}
}

func TestAddresses(t *testing.T) {
	for raw, want := range map[string]string{
		`"=?utf-8?q?J=C3=B6rg?=" <j@a.de>`:                    "[{Jörg j@a.de}]",
		"=?windows-1251?B?yOLg7Q==?= <i@a.ru>":                "[{Иван i@a.ru}]",
		"M\xfcller, J <j@a.de>; Ann <ann@b.de>":               "[{Müller, J j@a.de} {Ann ann@b.de}]",
		"boss@a.de <other@b.de>":                              "[{boss@a.de other@b.de}]",
		"a@a.de; b@b.de":                                      "[{ a@a.de} { b@b.de}]",
		"a@a.de, Müller, Hans <h@a.de>, c@a.de":               "[{ a@a.de} {Müller, Hans h@a.de} { c@a.de}]",
		"a@a.de; [Sales] Bob <b@a.de>; c@a.de (d@a.de, old)":  "[{ a@a.de} {[Sales] Bob b@a.de} { c@a.de}]",
		`"x@a.de, Inc." <b@a.de>; none:; Ann <c@a.de> d@a.de`: "[{x@a.de, Inc. b@a.de} {Ann c@a.de} { d@a.de}]",
		"=?iso-8859-1?Q?M\xfcller?= <m@a.de>":                 "[{Müller m@a.de}]",
		"Team: a@a.de, b@b.de;":                               "[{ a@a.de} { b@b.de}]",
		"undisclosed-recipients:;":                            "[]",
		"<>":                                                  "[]",
	} {
		if got := fmt.Sprint(mustParse(t, "To: "+raw+"\r\n\r\n").To); got != want {
			t.Errorf("%q is %s, want %s", raw, got, want)
		}
	}
}

func TestAttachmentNames(t *testing.T) {
	for raw, want := range map[string]string{
		`filename*=UTF-8''Gr%C3%BC%C3%9Fe.pdf`:                        "Grüße.pdf",
		`filename="fallback.pdf"; filename*=iso-8859-2'pl'%B3.pdf`:    "ł.pdf",
		`filename*1*=%BC; filename*0*=utf-8''%C3; filename*2=" 1%.x"`: "ü 1%.x",
		`filename*0="long "; filename*1="name.pdf"`:                   "long name.pdf",
		`filename="=?utf-8?B?w6Q=?= =?utf-8?B?LnBkZg==?="`:            "ä.pdf",
		`FILENAME = order 17.pdf; size=3`:                             "order 17.pdf",
		`filename="a;b \"c\".pdf"; filename="second"`:                 `a;b "c".pdf`,
		`filename="C:\Users\a\order.pdf"`:                             "order.pdf",
		`filename="=?utf-8?q?..=2F..=2Fpasswd=00?="`:                  "passwd",
		"filename=\"\xe4.pdf\"":                                       "ä.pdf",
		`filename="Invoice 12/2026.pdf"`:                              "Invoice 12_2026.pdf",
		`filename=FV/123/2026.pdf`:                                    "FV_123_2026.pdf",
		"\r\nfilename=unindented.pdf":                                 "unindented.pdf",
		`filename=".."`:                                               "attachment-1.txt",
	} {
		if got := mustParse(t, "Content-Disposition: attachment; "+raw+"\r\n\r\nx").Attachments[0].Name; got != want {
			t.Errorf("%s is %q, want %q", raw, got, want)
		}
	}
}

func TestTexts(t *testing.T) {
	long := strings.Repeat("x", 10_000)
	for raw, want := range map[string]string{
		"Subject: a\n\n\xe4": "ä",
		"Content-Type: text/plain; charset=us-ascii\n\nä":                            "ä",
		"Content-Type: text/plain; charset=utf-8\n\nä\xc3":                           "ä\uFFFD",
		"Content-Type: TEXT/PLAIN; CHARSET=\"KOI8-R\"\n\n\xfa":                       "З",
		"Content-Type: text/plain; charset=no-such-set\n\nplain":                     "plain",
		"Content-Type: text/plain; charset=CP932\n\n\x93\xfa\x87\x40":                "日①",
		"Content-Type: text/plain; charset=cp949\n\n\xc1\xd6\x81\x41":                "주갂",
		"Content-Type: text/plain; charset=cp950\n\n\xa4\xa4":                        "中",
		"Content-Type: text/plain; charset=UTF-7\n\nGr+APwA3w-e, 1 +- 1":             "Grüße, 1 + 1",
		"Content-Type: text/plain; charset=unicode-1-1-utf-7\n\n+2D3eAA. +AP":        "😀. \uFFFD",
		"Content-Type: text\n\nplain":                                                "plain",
		"Content-Transfer-Encoding: Base64\n\nYQ==\nYg== \nYw":                       "abc",
		"Content-Transfer-Encoding: quoted-printable\n\na=b=3d\x01=":                 "a=b=\x01",
		"Content-Transfer-Encoding: quoted-printable\n\n" + long:                     long,
		"Content-Type: text/plain; format=flowed\n\na \nb\n-- \nc":                   "a b\n-- \nc",
		"Content-Type: multipart/mixed; boundary=b\n\n--b\n\none\n--b\n\ntwo\n--b\n": "one\ntwo",
		"Content-Type: text/plain; charset=utf-8\n\nGr\xfc\xdfe aus K\xf6ln":         "Grüße aus Köln",
		"Content-Transfer-Encoding: Quoted Printable (x)\n\n=41":                     "A",
		"Content-Transfer-Encoding: base64\n\nYWJj\n\nYQ==\n\nYg==\n":                "abcab",
		"Subject: no body": "",
	} {
		if got := mustParse(t, raw).Text; got != want {
			t.Errorf("%.80q is %.80q, want %.80q", raw, got, want)
		}
	}
}

func TestMalformed(t *testing.T) {
	for raw, want := range map[string]string{
		"":               "no headers",
		"not a mail\n\n": "malformed header line",
		"Content-Type: text/plain; charset=iso-2022-kr\n\n\x1b$)C\x0eAV\x0f": `"iso-2022-kr" is unknown`,
		"Content-Type: multipart/mixed; boundary=b\n\ntext":                  "may be truncated",
		"Content-Type: multipart/mixed; boundary=b\n\n--b\n\nthe only par":   "may be truncated",
		"Content-Transfer-Encoding: base64\n\nYW*j":                          "base64 is damaged",
		"Content-Transfer-Encoding: x-uuencode\n\nx":                         "begin or end line is missing",
		"Content-Transfer-Encoding: x-binhex\n\nx":                           `"x-binhex" is not supported`,
		"Content-Type: text/plain; charset=no-such-set\n\n\xff":              `"no-such-set" is unknown`,
	} {
		if _, err := parse(raw); err == nil || !strings.Contains(err.Error(), want) || errors.Is(err, mail.ErrTooLarge) {
			t.Errorf("%.80q: %v, want %q", raw, err, want)
		}
	}
}

func nested(depth int, content string) string {
	var before, after string
	for i := range depth {
		before += fmt.Sprintf("Content-Type: multipart/mixed; boundary=b%d\n\n--b%[1]d\n", i)
		after = fmt.Sprintf("\n--b%d--", i) + after
	}
	return before + content + after
}

// Whether a large input is accepted or not, its cost stays proportional to its size.
func TestLimits(t *testing.T) {
	const size = 2 << 20
	fill := func(unit string, size int) string { return strings.Repeat(unit, size/len(unit)) }
	multipart := "Content-Type: multipart/mixed; boundary=b\n\n"
	for name, c := range map[string]struct{ raw, want string }{
		"depth":          {nested(21, "\nx"), "20 levels"},
		"parts":          {multipart + fill("--b\n\n", size) + "--b--", "1000 parts"},
		"headers":        {fill("a:\n", size), "512 KiB"},
		"part headers":   {multipart + fill("--b\n"+fill("a: b\n", 10_000)+"\n", size) + "--b--", "512 KiB"},
		"text":           {"A: b\n\n" + fill("x", size), "text, HTML and headers exceed"},
		"deepest":        {nested(20, "Content-Type: a/b\n\n"+fill("--b1x\n", size/4)), ""},
		"padding":        {"Content-Type: a/b\nContent-Transfer-Encoding: base64\n\n" + fill("YQ==", size/4), ""},
		"unclosed words": {"Subject: " + fill("=?a?b?", 100_000) + "?=\n\n", ""},
		"addresses":      {"To: " + fill(`(a "b <`, 100_000) + "\n\n", ""},
		"list items":     {"To: " + fill(`\", a (, `, 100_000) + "<a@b>\n\n", ""},
		"split words":    {"Subject: " + fill("=?a?b?Q?= ", 100_000) + "\n\n", ""},
		"unindented":     {"Content-Type: a/b;\n" + fill("a=b;\n", 100_000) + "\n", ""},
		"no boundaries":  {regexp.MustCompile(`; boundary=b\d+`).ReplaceAllString(nested(21, "\nx"), ""), "20 levels"},
		"quotes":         {"Content-Type: a/b" + fill(`;a="\`, 100_000) + "\n\n", ""},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := time.Now()
		_, err := parse(c.raw)
		testkit.Within(t, name, time.Since(began), time.Second)
		runtime.ReadMemStats(&after)
		if c.want == "" && err != nil || c.want != "" && (!errors.Is(err, mail.ErrTooLarge) || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 64<<20 && !testkit.Race() {
			t.Errorf("%s: %d bytes allocated for an input of %d", name, allocated, len(c.raw))
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(order))
	f.Add([]byte("Subject: =?shift_jis?B?kw==?= =?x?q?=?=\nTo: a <b@c>; \xff\nContent-Disposition: attachment; filename*0*=koi8-r''%FA; filename*1=x\n\n"))
	for _, c := range flawed {
		f.Add([]byte(c.raw))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		m, err := mail.Parse(raw, "windows-1252", 1<<20)
		if err != nil {
			return
		}
		if _, err := json.Marshal(m); err != nil || !utf8.ValidString(m.Subject+m.Text+m.HTML) {
			t.Errorf("%+v is not valid text: %v", m, err)
		}
		for _, a := range m.Attachments {
			if a.Name == "" || a.Name == ".." || strings.ContainsAny(a.Name, "/\\\x00") || a.Size > len(raw) {
				t.Errorf("an attachment of %d bytes is called %q", a.Size, a.Name)
			}
		}
	})
}

func TestDates(t *testing.T) {
	for zone, want := range map[string]string{
		"EST": "-05:00", "pdt (Pacific)": "-07:00", "GMT": "Z", "UT": "Z", "+0530 (IST)": "+05:30", "GMT+0100": "+01:00",
		"CET": "", "BST": "", "GMT+1": "", "+03": "", "": "",
	} {
		if want != "" {
			want = "2027-01-11T22:30:00" + want
		}
		if got := mustParse(t, "Date: Mon, 11 Jan 2027 22:30:00 "+zone+"\n\n").Date; got != want {
			t.Errorf("%q gives %q, want %q", zone, got, want)
		}
	}
}

func TestWordsSplitAnywhere(t *testing.T) {
	for _, want := range []string{"Aufträge.csv", "Bestellung für März", "注文書 2027.pdf"} {
		text := base64.StdEncoding.EncodeToString([]byte(want))
		for i := 1; i < len(text); i++ {
			raw := "=?utf-8?B?" + text[:i] + "?=\r\n =?UTF-8?b?" + text[i:] + "?="
			if got := mustParse(t, "Subject: "+raw+"\r\n\r\n").Subject; got != want {
				t.Errorf("%q is %q, want %q", raw, got, want)
			}
		}
	}
}

func TestAttachmentCharsets(t *testing.T) {
	for raw, want := range map[string]string{
		"text/csv; charset=iso-8859-1\n\n\x80":   "text/csv; charset=windows-1252",
		"text/csv; charset=us-ascii\n\n€":        "text/csv; charset=utf-8",
		"text/csv; charset=unknown-8bit\n\n\x80": "text/csv; charset=windows-1252",
		"text/csv; charset=utf-8\n\n\x80":        "text/csv; charset=windows-1252",
		"text/csv; charset=koi8-r\n\n\xfa":       "text/csv; charset=koi8-r",
		"text/csv\n\n\x80":                       "text/csv; charset=windows-1252",
		"text/csv\n\n€":                          "text/csv",
		"text/xml\n\n\x80":                       "text/xml",
		"application/pdf\n\n\x80":                "application/pdf",
	} {
		if got := mustParse(t, "Content-Type: "+raw).Attachments[0].Blob.Type; got != want {
			t.Errorf("%q has the type %q, want %q", raw, got, want)
		}
	}
}
