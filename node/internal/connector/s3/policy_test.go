package s3_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

func reject(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>Rejected.</Message></Error>", code)
}

func TestSessionToken(t *testing.T) {
	t.Parallel()
	var expired atomic.Bool
	b := connectWith(t, `,"session_token":{"ref":"env:TOKEN"}`, credentials, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Amz-Security-Token") != "temporary" || !strings.Contains(r.Header.Get("Authorization"), "x-amz-security-token") {
			t.Errorf("the request has no signed token: %v", r.Header)
		}
		if expired.Load() {
			reject(w, http.StatusBadRequest, "ExpiredToken")
			return
		}
		page(w, "")
	})
	b.Vault["TOKEN"] = "temporary"
	b.Must("file.list", `{"connection":"c"}`)
	expired.Store(true)
	b.Refused("file.list", `{"connection":"c"}`, "outgoing_failed", "renew s3.session_token")
}

// Every request that creates an object asks for the encryption. S3 rejects the headers on parts.
func TestServerSideEncryption(t *testing.T) {
	t.Parallel()
	for settings, want := range map[string]string{``: "/", `,"encryption":"s3"`: "AES256/", `,"encryption":"kms","kms_key":"k1"`: "aws:kms/k1"} {
		var created atomic.Int32
		b := connectWith(t, settings, credentials, func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			expected, query := "/", r.URL.Query()
			if query.Has("uploads") || r.Method == http.MethodPut && !query.Has("uploadId") {
				expected = want
				created.Add(1)
			}
			if got := r.Header.Get("X-Amz-Server-Side-Encryption") + "/" + r.Header.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id"); got != expected {
				t.Errorf("%s %s requests %s, want %s", r.Method, r.URL, got, expected)
			}
			w.Header().Set("Last-Modified", "Tue, 02 Jan 2024 03:04:05 GMT")
			w.Header().Set("ETag", "e")
			switch {
			case r.Method == http.MethodDelete:
				w.WriteHeader(http.StatusNoContent)
			case r.Method == http.MethodPost:
				_, _ = io.WriteString(w, "<Result><Bucket>files</Bucket><UploadId>1</UploadId></Result>")
			case r.Header.Get("X-Amz-Copy-Source") != "":
				_, _ = io.WriteString(w, "<CopyObjectResult><ETag>e</ETag></CopyObjectResult>")
			}
		})
		b.Must("file.write", `{"connection":"c","path":"a","text":"x","replace":true}`)
		b.Must("file.write", `{"connection":"c","path":"a","text":"`+strings.Repeat("x", 8<<20)+`","replace":true}`)
		b.Must("file.move", `{"connection":"c","path":"a","to":"b","replace":true}`)
		if created.Load() != 3 {
			t.Errorf("%d objects were created, want 3", created.Load())
		}
	}
}

func TestDeniedCopyNamesThePermissions(t *testing.T) {
	t.Parallel()
	connect(t, credentials, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Last-Modified", "Tue, 02 Jan 2024 03:04:05 GMT")
		if r.Method != http.MethodHead {
			reject(w, http.StatusForbidden, "AccessDenied")
		}
	}).Refused("file.move", `{"connection":"c","path":"a","to":"b","replace":true}`, "file_failed", "s3:GetObjectTagging")
}

func TestWriteOnlyBucket(t *testing.T) {
	t.Parallel()
	onlyPut := func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			reject(w, http.StatusForbidden, "AccessDenied")
		}
	}
	if _, err := connect(t, credentials, onlyPut).Ping(t.Context(), "c"); err == nil || !strings.Contains(err.Error(), "upload.direct=true") {
		t.Errorf("ping: %v", err)
	}
	const direct = credentials + `,"upload":{"direct":true}`
	b := connect(t, direct, onlyPut)
	if _, err := b.Ping(t.Context(), "c"); err != nil {
		t.Error(err)
	}
	b.Must("file.write", `{"connection":"c","path":"a","text":"x"}`)
	b = connect(t, direct, func(w http.ResponseWriter, _ *http.Request) { reject(w, http.StatusForbidden, "SignatureDoesNotMatch") })
	if _, err := b.Ping(t.Context(), "c"); err == nil || !strings.Contains(err.Error(), "login failed") {
		t.Errorf("ping with a wrong key: %v", err)
	}
}
