package tests_test

import (
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
)

// blobHandlers become services and POST channels of the same name, with body=blob.
var blobHandlers = map[string]string{
	"store":    `ctx.conn.file("out").write({ path: body.name, blob: body }).size`,
	"download": `ctx.respond({ blob: ctx.conn.file("out").read({ path: ctx.http?.query.path ?? "a.pdf", as: "blob" }).blob })`,
	"read":     `{ const { text, base64 } = ctx.conn.file("out").read(JSON.parse(blobs.text(body))); return text ?? { base64 }; }`,
	"guess":    `ctx.respond({ base64: ctx.conn.file("out").read({ path: "a.pdf" }).base64, contentType: "application/pdf" })`,
	"optional": `{ ctx.respond({ status: 201, text: undefined }); return 1; }`,
	"digest":   `blobs.hash("sha256", body)`,
	"nested":   `ctx.parallel([1, 2].map(() => ({ service: "digest", input: body }))).map((r) => r.value).concat(ctx.invoke("digest", body))`,
	"relay":    `ctx.conn.http("api").put("/echo", { blob: body, gzip: "gzip" in ctx.http.query, as: "blob" }).blob`,
	"form":     `ctx.conn.http("api").post("/form", { multipart: { title: "ż", n: [1, 2], none: null, file: { ...body, name: 'Łó"dź.pdf' } } }).text`,
	"fanout":   `ctx.parallel((p) => [1, 2].map(() => p.conn.http("api").post("/echo", { blob: body, as: "blob" }))).map((r) => blobs.text(r.value.blob))`,
	"bytes":    `ctx.conn.http("api").post("/echo", { json: { a: 1 }, as: "base64" }).base64`,
	"mixed":    `blobs.multipart({ meta: blobs.from("{}", { type: "application/json" }), body }, { type: "multipart/mixed" })`,
	"report": `{ const w = blobs.writer();
	  for (let i = 0; i < 5000; i++) { if (i === 4999 && body.size > 0) throw new Error("late"); w.write(String(i).padEnd(199) + "\n"); }
	  return ctx.conn.file("out").write({ path: "report.txt", blob: w.finish() }).size; }`,
	"misuse": `[() => ctx.kv.set("k", [body]), () => ctx.once("k", () => body), () => ctx.conn.http("api").post("/echo", { json: { body } }),
	  () => ctx.conn.file("out").write({ path: "x", json: body }), () => blobs.text({ ...body, $blob: "sbxblob_other" })]
	  .map((f) => { try { f(); return "accepted"; } catch (e) { return e.code; } })`,
	"repeat": `{ const post = () => ctx.once("posted", () => { ctx.conn.http("api").request({ path: "/echo", blob: body }); throw new Error("after"); });
	  try { post(); } catch {} try { post(); } catch (e) { return e.code; } }`,
	"fail": `{ throw new Error("failed"); }`,
}

// blobAPI echoes request bodies. It fails every other PUT with 503 and redirects the next one.
func blobAPI() http.Handler {
	var puts atomic.Int64
	mux := http.NewServeMux()
	echo := func(w http.ResponseWriter, r *http.Request) {
		body := r.Body
		if r.Header.Get("Content-Encoding") == "gzip" {
			body, _ = gzip.NewReader(body)
		}
		content, _ := io.ReadAll(body)
		w.Header().Set("Content-Type", r.Header.Get("Content-Type"))
		w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="../%t.bin"`, r.ContentLength == int64(len(content))))
		_, _ = w.Write(content)
	}
	mux.HandleFunc("POST /echo", echo)
	mux.HandleFunc("PUT /moved", echo)
	mux.HandleFunc("PUT /echo", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if puts.Add(1)%2 == 1 {
			http.Error(w, "busy", http.StatusServiceUnavailable)
			return
		}
		http.Redirect(w, r, "/moved", http.StatusTemporaryRedirect)
	})
	mux.HandleFunc("POST /form", func(w http.ResponseWriter, r *http.Request) {
		parts, err := r.MultipartReader()
		for err == nil {
			var p *multipart.Part
			if p, err = parts.NextPart(); err == nil {
				content, _ := io.ReadAll(p)
				fmt.Fprintf(w, "%s:%s:%s ", p.FormName(), p.FileName(), content)
			}
		}
	})
	return mux
}

func startBlobNode(t *testing.T) (n *nodetest.Node, files string) {
	t.Helper()
	dir := t.TempDir()
	n = nodetest.Start(t, nodetest.Options{Dir: dir, Settings: map[string]string{"service_memory": "8MiB"}})
	code := `import { blobs, service } from "@signalbox/sdk";` + "\n"
	definitions := fmt.Sprintf(`kind: outgoing
name: out
spec: {type: folder, folder: {root: out}}
---
kind: outgoing
name: api
spec: {type: http, url: %q, allow: [127.0.0.0/8], ping_every: 0s, follow_redirects: true, max_answer: %dMiB}
`, kittest.Serve(t, blobAPI()), 12/blobScale())
	for name, handler := range blobHandlers {
		code += fmt.Sprintf("export const %s = service({ name: %[1]q, handle: (ctx, body) => %s });\n", name, handler)
		definitions += fmt.Sprintf("---\nkind: channel\nname: %s\nspec: {method: POST, path: /%[1]s, service: %[1]s, body: blob, max_body: 1GiB}\n", name)
	}
	n.Deploy("blobs", code)
	n.Apply(definitions)
	return n, filepath.Join(dir, "files", "out")
}

func TestBlobs(t *testing.T) {
	t.Parallel()
	n, files := startBlobNode(t)
	for name, content := range map[string]string{"u.txt": "aüb\n", "w.txt": "\xff\xfea\x00\xfc\x00b\x00\n\x00", "a.pdf": "\xef\xbb\xbf%PDF"} {
		writeAtomically(t, filepath.Join(files, name), content)
	}
	digest := fmt.Sprintf(`"%x"`, sha256.Sum256([]byte("abc")))
	for _, tc := range []struct {
		path, body string
		status     int
		want       string
	}{
		{"/read", `{"path":"u.txt","length":2}`, 200, `{"base64":"YcM="}`},
		{"/read", `{"path":"u.txt","length":2,"charset":"utf-8"}`, 200, `"a"`},
		{"/read", `{"path":"u.txt","offset":2,"length":2,"as":"text"}`, 200, `"üb"`},
		{"/read", `{"path":"w.txt","offset":4,"length":4,"charset":"utf-16"}`, 200, `"üb"`},
		{"/read", `{"path":"a.pdf","as":"base64"}`, 200, `{"base64":"77u/JVBERg=="}`},
		{"/read", `{"path":"a.pdf","as":"bytes"}`, 500, "invalid_arguments"},
		{"/guess", "", 500, "invalid_output"},
		{"/optional", "", 201, "1"},
		{"/download", "", 200, "\xef\xbb\xbf%PDF"},
		{"/nested", "abc", 200, "[" + digest + "," + digest + "," + digest + "]"},
		{"/form", "abc", 200, `"title::ż n::1 n::2 file:Łó%22dź.pdf:abc "`},
		{"/fanout", "abc", 200, `["abc","abc"]`},
		{"/bytes", "", 200, `"eyJhIjoxfQ=="`},
		{"/misuse", "abc", 200, `["invalid_arguments","invalid_arguments","invalid_arguments","invalid_arguments","blob_not_found"]`},
		{"/repeat", "abc", 200, `"once.lost"`},
		{"/report", "fail", 500, "internal"},
		{"/report", "", 200, "1000000"}, // fails if the first call published anything
	} {
		if a := n.Do("POST", tc.path, tc.body); a.Status != tc.status || a.Body != tc.want && (a.Status < 400 || !strings.Contains(a.Body, tc.want)) {
			t.Errorf("%s %s: got %d %s, want %d %s", tc.path, tc.body, a.Status, a.Body, tc.status, tc.want)
		}
	}
	a := n.Do("POST", "/mixed", "abc")
	if kind, params, _ := mime.ParseMediaType(a.Header.Get("Content-Type")); kind != "multipart/mixed" || !strings.HasSuffix(a.Body, "abc\r\n--"+params["boundary"]+"--\r\n") {
		t.Errorf("the multipart response is %v %q", a.Header, a.Body)
	}
	t.Run("larger than the service's memory", func(t *testing.T) { testLargeBlobs(t, n, files) })
	t.Run("forwarded by another node", func(t *testing.T) { testForwardedBlobs(t, n) })
	t.Run("resend", func(t *testing.T) { testBlobResend(t, n) })
}

// blobScale divides the sizes of large blobs and the limit for responses. The race detector's cost
// grows with them, and the unit tier runs the full sizes.
func blobScale() int {
	if testkit.Race() {
		return 4
	}
	return 1
}

func testLargeBlobs(t *testing.T, n *nodetest.Node, files string) {
	large := strings.Repeat("0123456789\x00\xff", 900_000/blobScale())
	const disposition = `attachment; filename="__d_.pdf"; filename*=UTF-8''%C5%81%C3%B3d%C5%BA.pdf`
	a := n.Do("POST", "/store", large, "Content-Disposition", disposition, "Expect", "100-continue")
	if stored, err := os.ReadFile(filepath.Join(files, "Łódź.pdf")); err != nil || string(stored) != large {
		t.Fatalf("got %d %s, and a file of %d bytes, %v", a.Status, a.Body, len(stored), err)
	}
	a = n.Do("POST", "/download?path=%C5%81%C3%B3d%C5%BA.pdf", "")
	if h := a.Header; a.Body != large || h.Get("Content-Length") != strconv.Itoa(len(large)) || h.Get("Content-Type") != "application/pdf" || h.Get("Content-Disposition") != disposition {
		t.Errorf("the download has %d bytes and %v", len(a.Body), h)
	}
	for path, name := range map[string]string{"/relay": "true.bin", "/relay?gzip": "false.bin"} {
		a = n.Do("POST", path, large, "Content-Type", "image/tiff")
		if a.Body != large || a.Header.Get("Content-Type") != "image/tiff" || a.Header.Get("Content-Disposition") != `attachment; filename="`+name+`"` {
			t.Errorf("%s returned %d, %d bytes and %v", path, a.Status, len(a.Body), a.Header)
		}
	}
	if a = n.Do("POST", "/relay", large+large[:2<<20/blobScale()]); a.Status != 502 || !strings.Contains(a.Body, "too_large") {
		t.Errorf("a response above max_answer gave %d %.200s", a.Status, a.Body)
	}
}

func testForwardedBlobs(t *testing.T, server *nodetest.Node) {
	entry := nodetest.Join(t, "entry", server.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"roles": "scheduler"})
	nodetest.Eventually(t, func() error {
		if a := entry.Do("POST", "/digest", ""); a.Status != 200 {
			return fmt.Errorf("got %d %s", a.Status, a.Body)
		}
		return nil
	})
	large := strings.Repeat("forwarded", 1<<20/blobScale())
	if a := entry.Do("POST", "/relay", large, "Expect", "100-continue"); a.Body != large {
		t.Errorf("got %d with %d bytes", a.Status, len(a.Body))
	}
}

func testBlobResend(t *testing.T, n *nodetest.Node) {
	cid := n.Do("POST", "/fail", "abc").Header.Get("X-Correlation-Id")
	nodetest.Eventually(t, func() error {
		got, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{cid}}))
		if err != nil || len(got.Items) != 1 || got.Items[0].Outcome != "skipped" || !strings.Contains(got.Items[0].Error, "refers to a blob") {
			return fmt.Errorf("the resend gave %+v, %w", got.Items, err)
		}
		return nil
	})
}
