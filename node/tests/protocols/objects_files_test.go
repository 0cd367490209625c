package protocols_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
)

func importer(body string) string {
	return `import { service } from "@signalbox/sdk"; export const load = service({ name: "load", handle: () => { ` + body + ` } });`
}

const broken, fixed = `throw new Error("unknown article")`, `return {}`

func inbox(connection, file string) string {
	return fmt.Sprintf(`{kind: outgoing, name: inbox, spec: {%s}}
---
{kind: channel, name: orders, spec: {transport: file, connection: inbox, service: load, attempts: 1, file: {settle: 0s, %s}}}`, connection, file)
}

func writer(t *testing.T, dir string) func(names ...string) {
	return func(names ...string) {
		kittest.Check(t, os.MkdirAll(dir, 0o700))
		for _, name := range names {
			kittest.Check(t, os.WriteFile(filepath.Join(dir, ".new"), []byte("{}"), 0o644))
			kittest.Check(t, os.Rename(filepath.Join(dir, ".new"), filepath.Join(dir, name)))
		}
	}
}

// awaitFiles waits until the channel lists exactly these entries of the form "NAME STATE".
func awaitFiles(t *testing.T, n *nodetest.Node, want ...string) (files base.ChannelFiles) {
	t.Helper()
	nodetest.Eventually(t, func() (err error) {
		files, err = n.API.Call(t.Context(), channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "orders"})
		var got []string
		for _, f := range slices.Concat(files.Failed.Items, files.Processing.Items, files.Waiting.Items) {
			got = append(got, f.Name+" "+f.State)
			if f.State == base.FileFailed && !strings.Contains(f.Error, "unknown article") {
				return fmt.Errorf("%s has the error %q; want the service's", f.Name, f.Error)
			}
		}
		slices.Sort(got)
		if total := files.Failed.Total + files.Processing.Total + files.Waiting.Total; err != nil || len(files.Errors) > 0 || total != len(want) || !slices.Equal(got, want) {
			return fmt.Errorf("got %q of %d, %v, %w; want %q", got, total, files.Errors, err, want)
		}
		return nil
	})
	return files
}

func failedFile(files base.ChannelFiles, name string) base.ChannelFile {
	return files.Failed.Items[slices.IndexFunc(files.Failed.Items, func(f base.ChannelFile) bool { return f.Name == name })]
}

func retry(t *testing.T, n *nodetest.Node, f base.ChannelFile, want string) {
	t.Helper()
	if got, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{f.CID}, Key: rand.Text(), SkipResolved: true})); err != nil || len(got.Items) != 1 || got.Items[0].Outcome != want {
		t.Fatalf("retry %s: got %+v, %v; want %s", f.Name, got.Items, err, want)
	}
}

// resolveFiles lets two files fail, then retries one and discards the other through n.
func resolveFiles(t *testing.T, n *nodetest.Node, put func(...string)) {
	t.Helper()
	testkit.NoRerun(t)
	put("a.json", "b.json", "c.json", "a.json.ok", "b.json.ok")
	before := []string{"a.json failed", "b.json failed", "c.json needs_marker"}
	a := failedFile(awaitFiles(t, n, before...), "a.json")
	if a.Size != 2 || a.Failed.IsZero() || a.Node == "" {
		t.Errorf("got %+v; want its size, time and node", a)
	}
	retry(t, n, a, "failed")
	files := awaitFiles(t, n, before...)
	n.Deploy("load", importer(fixed))
	retry(t, n, failedFile(files, "a.json"), "done")
	if got, err := n.API.Call(t.Context(), messageapi.DiscardMessages, wire.WithBody(messageapi.Discard{IDs: []string{failedFile(files, "b.json").CID}})); err != nil || got.Items[0].Outcome != messageapi.ResolvedByDiscard {
		t.Fatalf("discard: got %+v, %v", got.Items, err)
	}
	awaitFiles(t, n, "c.json needs_marker")
}

const withMarkers = `every: 50ms, pattern: "*.json", done_file: "{name}.ok"`

func sftpSpec(s *testservers.SFTPServer, address, more string) string {
	host, port, _ := strings.Cut(address, ":")
	return fmt.Sprintf("type: sftp, host: %s, port: %s, username: %s, allow: [127.0.0.0/8], sftp: {folder: %q, private_key: %q, host_key: %q}%s",
		host, port, s.User, s.Root, s.Key, s.Fingerprints["ed25519"], more)
}

func TestFilesAreListedRetriedAndDiscarded(t *testing.T) {
	t.Parallel()
	type source func(t *testing.T, n *nodetest.Node) (definitions string, put func(...string))
	for name, open := range map[string]source{
		"read-only folder": func(t *testing.T, n *nodetest.Node) (string, func(...string)) {
			return inbox("type: folder", withMarkers+", after: keep"), writer(t, filepath.Join(n.Dir, "files"))
		},
		"sftp": func(t *testing.T, _ *nodetest.Node) (string, func(...string)) {
			s := testservers.OpenSSH(t)
			return inbox(sftpSpec(s, s.Address(), ""), withMarkers), writer(t, s.Root)
		},
		"ftp": func(t *testing.T, _ *nodetest.Node) (string, func(...string)) {
			s := testservers.VSFTPD(t)
			const spec = "type: ftp, host: %s, port: %d, username: %s, tls: {mode: none}, allow: [127.0.0.0/8], ftp: {folder: %q}"
			return inbox(fmt.Sprintf(spec, s.Host, s.Port, s.User, s.Root), withMarkers), writer(t, s.Root)
		},
		"s3": bucket,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := nodetest.Start(t, nodetest.Options{})
			definitions, put := open(t, n)
			n.Deploy("load", importer(broken))
			n.Apply(definitions)
			resolveFiles(t, n, put)
		})
	}
}

func bucket(t *testing.T, _ *nodetest.Node) (string, func(...string)) {
	s := testservers.MinIO(t)
	c, err := minio.New(s.Address(), &minio.Options{Creds: credentials.NewStaticV4(s.User, s.Password, ""), Region: "us-east-1"})
	kittest.Check(t, err)
	kittest.Check(t, c.MakeBucket(t.Context(), "orders", minio.MakeBucketOptions{}))
	const spec = "type: s3, host: %s, port: %d, username: %s, password: %q, tls: {mode: none}, allow: [127.0.0.0/8], s3: {bucket: orders}"
	return inbox(fmt.Sprintf(spec, s.Host, s.Port, s.User, s.Password), withMarkers), func(names ...string) {
		for _, name := range names {
			_, err := c.PutObject(t.Context(), "orders", name, strings.NewReader("{}"), 2, minio.PutObjectOptions{})
			kittest.Check(t, err)
		}
	}
}

func TestFilesAndLastMessagesOfAnotherNode(t *testing.T) {
	t.Parallel()
	shared := t.TempDir()
	settings := map[string]string{"file_roots": shared}
	first := nodetest.Start(t, nodetest.Options{Settings: settings})
	first.Deploy("load", importer(broken))
	first.Apply(inbox("type: folder", withMarkers) + "\n---\n{kind: channel, name: echo, spec: {path: /echo, service: signalbox.echo}}")
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{Uses: 1}).Token, settings)
	resolveFiles(t, first, writer(t, filepath.Join(second.Dir, "files")))
	if got := awaitFiles(t, first, "c.json needs_marker").Waiting.Items[0].Node; got != "second" {
		t.Errorf("the waiting file is on %q, want second", got)
	}

	before, err := first.API.Call(t.Context(), channelapi.GetLastMessages, wire.None{})
	kittest.Check(t, err)
	second.Do("GET", "/echo", "")
	after, err := first.API.Call(t.Context(), channelapi.GetLastMessages, wire.None{})
	kittest.Check(t, err)
	if before.Channels["orders"].IsZero() || !before.Channels["echo"].IsZero() || after.Channels["echo"].IsZero() {
		t.Errorf("last messages before the request: %v, after it: %v", before.Channels, after.Channels)
	}

	writer(t, shared)("d.json")
	first.Apply(inbox(fmt.Sprintf("type: folder, folder: {root: %q}", shared), withMarkers))
	if got := awaitFiles(t, first, "d.json needs_marker").Waiting.Items[0].Node; got != "" {
		t.Errorf("a file in a shared folder is attributed to %q", got)
	}
	if _, err := first.API.Call(t.Context(), channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "echo"}); err == nil || !strings.Contains(err.Error(), "only file channels") {
		t.Errorf("files of an HTTP channel: %v", err)
	}
}

func TestManyFiles(t *testing.T) {
	t.Parallel()
	count := 300
	if testkit.In(testkit.Bench) {
		count = 100_000
	}
	n := nodetest.Start(t, nodetest.Options{})
	dir := filepath.Join(n.Dir, "files")
	kittest.Check(t, os.MkdirAll(dir, 0o700))
	for i := range count {
		kittest.Check(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("order-%06d.json", i)), nil, 0o600))
	}
	n.Deploy("load", importer(fixed))
	n.Apply(inbox("type: folder", `every: 1h, done_file: "{name}.ok"`))
	start := time.Now()
	files, err := n.API.Call(t.Context(), channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "orders", Limit: 10})
	testkit.Within(t, "list the files", time.Since(start), 5*time.Second)
	if err != nil || len(files.Waiting.Items) != 10 || files.Waiting.Total != count {
		t.Errorf("got %d of %d, %v, %v; want 10 of %d", len(files.Waiting.Items), files.Waiting.Total, files.Errors, err, count)
	}
	if files, err = n.API.Call(t.Context(), channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "orders", Q: "ORDER-000299", Limit: 10}); err != nil || files.Waiting.Total != 1 {
		t.Errorf("search: got %+v, %v; want one file", files.Waiting, err)
	}
}

func TestListingAFrozenServerFails(t *testing.T) {
	t.Parallel()
	s := testservers.OpenSSH(t)
	proxy := sourcetest.NewProxy(t, s.Address())
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("load", importer(fixed))
	n.Apply(inbox(sftpSpec(s, fmt.Sprint("127.0.0.1:", proxy.Port), ", timeout: 1s, connect_timeout: 1s"), "every: 1h"))
	awaitFiles(t, n)
	proxy.Freeze()
	defer proxy.Thaw()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if files, err := n.API.Call(ctx, channelapi.ListChannelFiles, channelapi.ListChannelFilesInput{Name: "orders"}); err != nil || len(files.Errors) != 1 || !strings.Contains(files.Errors[0], "channel orders") {
		t.Errorf("got %+v, %v; want the node's error in the result", files, err)
	}
}
