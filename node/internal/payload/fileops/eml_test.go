package fileops

import (
	"errors"
	"io"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

// mailWith returns a mail with one attachment for each pair of name and content.
func mailWith(boundary string, files ...string) string {
	text := "Subject: =?utf-8?q?K=C3=B6ln?=\nContent-Type: multipart/mixed; boundary=" + boundary + "\n"
	for i := 0; i < len(files); i += 2 {
		text += "\n--" + boundary + "\nContent-Disposition: attachment; filename=" + files[i] + "\n\n" + files[i+1]
	}
	return text + "\n--" + boundary + "--\n"
}

func TestParseForwardedMail(t *testing.T) {
	blobs, _ := newBlobs(t, 0)
	args := object{"text": mailWith("outer", "order.eml", mailWith("inner", "order.csv", "lamp,2"))}
	var file service.Blob
	for _, name := range []string{"order.eml", "order.csv"} {
		result, err := run(t.Context(), blobs, "eml.parse", args)
		m, _ := result.(*mail.Message)
		if err != nil || m.Subject != "Köln" || len(m.Attachments) != 1 || m.Attachments[0].Blob.Name != name {
			t.Fatalf("got %+v, %v; want the attachment %s", m, err, name)
		}
		file = m.Attachments[0].Blob
		args = object{"blob": file}
	}
	r, err := blobs.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(r); string(got) != "lamp,2" {
		t.Errorf("got %q, %v", got, err)
	}
	result, err := run(t.Context(), blobs, "eml.parse", object{"base64": []byte("A: b\n\n\xe1"), "charset": "iso-8859-7"})
	if m, _ := result.(*mail.Message); err != nil || m.Text != "α" {
		t.Errorf("got %+v, %v", m, err)
	}
}

func TestParseRejectedMail(t *testing.T) {
	blobs, spool := newBlobs(t, 100_000)
	huge, _ := blobs.Attach(readerAtFunc(func([]byte, int64) (int, error) { return 0, errors.New("read") }), maxEML+1, "", "", nil)
	part := strings.Repeat("x", 60_000)
	for name, c := range map[string]struct {
		args       object
		code, text string
	}{
		"no data":    {object{}, fault.Arguments, "exactly one"},
		"empty":      {object{"text": ""}, codeEML, "no headers"},
		"not a mail": {object{"text": "%PDF-1.7"}, codeEML, "malformed"},
		"TNEF":       {object{"base64": []byte("\x78\x9f\x3e\x22")}, codeEML, "winmail.dat"},
		"charset":    {object{"text": "A: b\n\n", "charset": "none"}, "charset.unknown", "none"},
		"size":       {object{"blob": huge}, fault.Limit, "64 MiB"},
		"text":       {object{"text": "A: b\n\n" + strings.Repeat("x", maxEMLText)}, fault.Limit, "4194304 bytes"},
		"spool":      {object{"text": mailWith("b", "a", part, "b", part)}, service.CodeSpoolFull, ""},
	} {
		_, err := run(t.Context(), blobs, "eml.parse", c.args)
		if wantCode(t, err, c.code); err == nil || !strings.Contains(err.Error(), c.text) || spool.Used() != 0 {
			t.Errorf("%s: got %v and %d bytes in the spool, want %q and none", name, err, spool.Used(), c.text)
		}
	}
}
