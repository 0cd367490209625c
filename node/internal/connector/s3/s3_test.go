package s3_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/s3"
)

const credentials = `,"username":"key","password":{"ref":"env:SECRET"}`

// connect defines the connection "c" to the prefix "in" on a mock, for what MinIO does not do.
func connect(t *testing.T, more string, handle http.HandlerFunc) *connectortest.Box {
	t.Helper()
	return connectWith(t, "", more, handle)
}

// connectWith also sets fields of s3, each after a comma.
func connectWith(t *testing.T, settings, more string, handle http.HandlerFunc) *connectortest.Box {
	t.Helper()
	server := httptest.NewTLSServer(handle)
	t.Cleanup(server.Close)
	address, _ := url.Parse(server.URL)
	b := connectortest.New(t, s3.Connector{})
	b.Vault["SECRET"] = "secret"
	b.Put(connectortest.Specs{"c": fmt.Sprintf(`{"type":"s3","host":"127.0.0.1","port":%s,"allow":["127.0.0.0/8"],"tls":{"ca":%q},"s3":{"bucket":"files","prefix":"/in/","region":"eu-north-1"%s}%s}`,
		address.Port(), testkit.Block("CERTIFICATE", server.Certificate().Raw), settings, more)})
	return b
}

func page(w io.Writer, next string, keys ...string) {
	text := fmt.Sprintf("<ListBucketResult><IsTruncated>%t</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", next != "", next)
	for _, key := range keys {
		text += "<Contents><Key>" + key + "</Key><Size>1</Size><LastModified>2024-01-02T03:04:05.678Z</LastModified></Contents>"
	}
	_, _ = io.WriteString(w, text+"</ListBucketResult>")
}

func TestPagedListing(t *testing.T) {
	t.Parallel()
	b := connect(t, credentials, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/files/" || r.FormValue("prefix") != "in/" || !strings.Contains(r.Header.Get("Authorization"), "/eu-north-1/s3/") {
			t.Errorf("the request is %s with %q", r.URL, r.Header.Get("Authorization"))
		}
		switch r.FormValue("continuation-token") {
		case "":
			page(w, "empty", "in/", "in/a", "in/..", "in/../x", "in//y", "out/z")
		case "empty":
			page(w, "last")
		default:
			page(w, "", "in/b")
		}
	})
	const entry = `{"name":%[1]q,"path":%[1]q,"size":1,"modified":"2024-01-02T03:04:05Z","folder":false}`
	if got, want := b.Must("file.list", `{"connection":"c"}`), "["+fmt.Sprintf(entry, "a")+","+fmt.Sprintf(entry, "b")+"]"; got != want {
		t.Errorf("the listing is %s, want %s", got, want)
	}
}

// A read-only channel would forget the files that a partial listing lacks.
func TestListingIsCompleteOrFails(t *testing.T) {
	t.Parallel()
	b := connect(t, credentials+`,"timeout":"500ms"`, func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("continuation-token") == "" {
			page(w, "next", "in/a")
			return
		}
		<-r.Context().Done()
	})
	b.Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "did not respond")
}

func TestEnvironmentIsNotUsed(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "ambient")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "ambient")
	connect(t, "", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" || r.URL.Query().Has("location") {
			t.Errorf("the request is %s with %q", r.URL, r.Header.Get("Authorization"))
		}
		page(w, "")
	}).Must("file.list", `{"connection":"c"}`)
}

// A move deletes its source only if the copy is confirmed and the source is unchanged.
func TestMoveLosesNothing(t *testing.T) {
	t.Parallel()
	for response, wantError := range map[string]bool{
		"<Error><Code>InternalError</Code></Error>":             true,
		"<CopyObjectResult><ETag>old</ETag></CopyObjectResult>": false,
	} {
		var copied atomic.Bool
		b := connect(t, credentials, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Last-Modified", "Tue, 02 Jan 2024 03:04:05 GMT")
			w.Header().Set("ETag", map[bool]string{false: "old", true: "new"}[copied.Load()])
			switch r.Method {
			case http.MethodPut:
				copied.Store(!wantError)
				_, _ = io.WriteString(w, response)
			case http.MethodDelete:
				t.Errorf("the source was deleted after %s", response)
			}
		})
		if _, err := b.Do(t.Context(), "file.move", `{"connection":"c","path":"a","to":"b","replace":true}`); (err != nil) != wantError {
			t.Errorf("after %s, the move ended with %v", response, err)
		}
	}
}

// The server decides between two writers that have both found the name free.
func TestConditionalWrite(t *testing.T) {
	t.Parallel()
	connect(t, credentials, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodHead:
			w.WriteHeader(http.StatusNotFound)
		case r.Method == http.MethodGet:
			page(w, "")
		case r.Header.Get("If-None-Match") == "*":
			w.WriteHeader(http.StatusPreconditionFailed)
		}
	}).Refused("file.write", `{"connection":"c","path":"a","text":"x"}`, "file_failed", "already exists")
}

func TestTruncatedListingWithoutAToken(t *testing.T) {
	t.Parallel()
	connect(t, credentials, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "<ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>in/a</Key></Contents></ListBucketResult>")
	}).Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "Truncated")
}

// A copy in parts covers only the reported size.
func TestMoveOfAnObjectThatIsLargerThanReported(t *testing.T) {
	t.Parallel()
	connect(t, credentials, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Last-Modified", "Tue, 02 Jan 2024 03:04:05 GMT")
		switch r.Method {
		case http.MethodHead:
			w.Header().Set("Content-Length", "100000000")
		case http.MethodGet:
			w.Header().Set("Content-Range", "bytes 100000000-100000000/100000009")
			w.WriteHeader(http.StatusPartialContent)
			_, _ = io.WriteString(w, "x")
		default:
			t.Errorf("the request is %s %s", r.Method, r.URL)
		}
	}).Refused("file.move", `{"connection":"c","path":"a","to":"b","replace":true}`, "file_failed", "larger than the server reports")
}
