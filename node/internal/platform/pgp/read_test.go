package pgp_test

import (
	"bytes"
	"compress/flate"
	"context"
	"errors"
	"io"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp/packet"
	openpgp "github.com/ProtonMail/go-crypto/openpgp/v2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/pgp"
	"signalbox.internal/node/service"
)

// literal is a literal packet that extends to the end of its layer.
const literal = "\xafb\x00\x00\x00\x00\x00"

// compress returns a compressed packet without a length, of start and then n times filler.
func compress(t testing.TB, start, filler string, n int) string {
	t.Helper()
	out := bytes.NewBufferString("\xa3\x01")
	w, _ := flate.NewWriter(out, flate.BestSpeed)
	_, _ = io.WriteString(w, start)
	for range n {
		_, _ = io.WriteString(w, filler)
	}
	must(t, w.Close())
	return out.String()
}

// envelope encrypts any packets.
func envelope(t testing.TB, to *openpgp.Entity, packets string) string {
	t.Helper()
	var out bytes.Buffer
	key := bytes.Repeat([]byte{7}, 32)
	must(t, packet.SerializeEncryptedKeyAEAD(&out, to.Subkeys[0].PublicKey, packet.CipherAES256, false, key, nil))
	w, err := packet.SerializeSymmetricallyEncrypted(&out, packet.CipherAES256, false, packet.CipherSuite{}, key, nil)
	must(t, err)
	_, _ = io.WriteString(w, packets)
	must(t, w.Close())
	return out.String()
}

func TestRejectedMessages(t *testing.T) {
	t.Parallel()
	ourKey, us := generate(t, "us", nil)
	bankKey, bank := generate(t, "bank", nil)
	_, other := generate(t, "other", nil)
	both, decrypt, verify := pgp.Policy{Decrypt: us, Verify: bank}, pgp.Policy{Decrypt: us}, pgp.Policy{Verify: bank}
	good := write(t, orders, pgp.Output{To: us, Signer: &bank[0]})
	armored := write(t, orders, pgp.Output{To: us, Signer: &bank[0], Armor: true})
	inline := write(t, orders, pgp.Output{Signer: &bank[0], Mode: pgp.Inline})
	clearText := write(t, orders, pgp.Output{Signer: &bank[0], Mode: pgp.Clear})
	signature := write(t, orders, pgp.Output{Signer: &bank[0], Mode: pgp.Detached})
	var forwarded bytes.Buffer
	w, err := openpgp.EncryptWithParams(&forwarded, []*openpgp.Entity{bankKey}, []*openpgp.Entity{ourKey}, &openpgp.EncryptParams{Signers: []*openpgp.Entity{bankKey}})
	must(t, err)
	must(t, w.Close())
	for name, c := range map[string]struct {
		message    string
		policy     pgp.Policy
		code, text string
	}{
		"plain text":              {orders, both, pgp.CodeInvalid, "not a PGP message"},
		"text with a BOM":         {"\ufeff" + orders, both, pgp.CodeInvalid, "not a PGP message"},
		"empty":                   {"", both, pgp.CodeInvalid, "not a PGP message"},
		"unsigned":                {write(t, orders, pgp.Output{To: us}), both, pgp.CodeSignature, "not signed"},
		"unknown signer":          {write(t, orders, pgp.Output{To: us, Signer: &other[0]}), both, pgp.CodeSignature, "unknown key"},
		"signed by the recipient": {write(t, orders, pgp.Output{To: us, Signer: &us[0]}), both, pgp.CodeSignature, "not by bank"},
		"other recipient":         {write(t, orders, pgp.Output{To: other}), both, pgp.CodeRecipient, "not for us"},
		"forwarded":               {forwarded.String(), both, pgp.CodeSignature, "another recipient"},
		"only signed":             {inline, both, pgp.CodeUnprotected, "not encrypted"},
		"only clear-signed":       {clearText, both, pgp.CodeUnprotected, "not encrypted"},
		"only a literal packet":   {literal + orders, verify, pgp.CodeSignature, "not signed"},
		"only a signature":        {signature, verify, pgp.CodeInvalid, "detached signature"},
		"encrypted, no key named": {good, verify, pgp.CodeRecipient, "is encrypted"},
		"no keys at all":          {literal + orders, pgp.Policy{}, pgp.CodeKey, "no PGP key"},
		"modified inline":         {strings.Replace(inline, "9,90", "0,01", 1), verify, pgp.CodeSignature, "does not match"},
		"modified clear text":     {strings.Replace(clearText, "9,90", "0,01", 1), verify, pgp.CodeSignature, "does not match"},
		"modified, then sealed":   {envelope(t, ourKey, strings.Replace(inline, "9,90", "0,01", 1)), both, pgp.CodeSignature, "does not match"},
		"text before clear text":  {"B-2;1\n" + clearText, verify, pgp.CodeInvalid, "not a PGP message"},
		"text after clear text":   {clearText + "B-2;1\n", verify, pgp.CodeInvalid, "followed by other data"},
		"two messages":            {good + good, both, pgp.CodeInvalid, "followed by other data"},
		"two armored messages":    {armored + armored, both, pgp.CodeInvalid, "followed by other data"},
		"two compressed messages": {compress(t, inline, "", 0) + compress(t, inline, "", 0), verify, pgp.CodeInvalid, "followed by other data"},
		"content after signed":    {inline + literal + "B-2;1\n", verify, pgp.CodeInvalid, "followed by other data"},
		"content after encrypted": {envelope(t, ourKey, "") + literal + orders, decrypt, pgp.CodeInvalid, "followed by other data"},
		"no content":              {envelope(t, ourKey, ""), decrypt, pgp.CodeInvalid, "truncated"},
		"encrypted twice":         {envelope(t, ourKey, good), decrypt, pgp.CodeInvalid, "truncated"},
		"many signatures":         {strings.Repeat(signature, 9) + literal + orders, verify, service.CodeTooLarge, "8 signatures"},
		"one byte too large":      {good, pgp.Policy{Decrypt: us, MaxSize: int64(len(orders)) - 1, Setting: "max_body"}, service.CodeTooLarge, "max_body"},
		"clear text too large":    {clearText, pgp.Policy{Verify: bank, MaxSize: 5}, service.CodeTooLarge, "exceeds 5 bytes"},
	} {
		t.Run(name, func(t *testing.T) { wantRejected(t, c.message, c.policy, c.code, c.text) })
	}
	both.MaxSize = int64(len(orders))
	wantContent(t, good, both, orders)
	wantContent(t, "\ufeff\r\n"+strings.ReplaceAll(armored, "\n", "\r\n")+"\x1a", both, orders)
	wantContent(t, signature+literal+orders, verify, orders)
}

// A changed or truncated message is rejected, or has exactly the original content.
func TestDamageNeverChangesTheContent(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	_, classic := generate(t, "classic", nil)
	_, modern := generate(t, "modern", &packet.Config{V6Keys: true, Algorithm: packet.PubKeyAlgoEd25519, AEADConfig: &packet.AEADConfig{}})
	for range 40 {
		keys := [][]pgp.Keys{classic, modern}[random.IntN(2)]
		content := strings.Repeat(orders, 1+random.IntN(1<<random.IntN(13)))
		o, p := pgp.Output{Armor: random.IntN(2) == 0, Compress: random.IntN(2) == 0}, pgp.Policy{}
		kind := random.IntN(4)
		if kind < 2 {
			o.To, p.Decrypt = keys, keys
		}
		if kind > 0 {
			o.Signer, p.Verify, o.Mode = &keys[0], keys, []string{1: "", 2: pgp.Inline, 3: pgp.Clear}[kind]
		}
		message := write(t, content, o)
		wantContent(t, message, p, content)
		for range 6 {
			changed, at := []byte(message), random.IntN(len(message))
			if random.IntN(2) == 0 {
				at = len(message) - 1 - random.IntN(min(len(message), 200))
			}
			changed[at] ^= 1 << random.IntN(8)
			for _, damaged := range []string{string(changed), message[:at]} {
				if got, _, err := read(t, damaged, p); err == nil && got != content {
					t.Fatalf("kind %d, byte %d of %d: got %d other bytes without an error", kind, at, len(message), len(got))
				} else if err != nil && service.AsError(err).HTTPStatus() >= 500 {
					t.Fatalf("kind %d, byte %d of %d: %v would be retried", kind, at, len(message), err)
				}
			}
		}
	}
}

type countingWriter struct{ n int64 }

func (w *countingWriter) Write(p []byte) (int, error) {
	w.n += int64(len(p))
	return len(p), nil
}

// The test is not parallel, because it measures the allocations of the process.
func TestExpansionIsLimited(t *testing.T) {
	testkit.Sequential(t)
	key, us := generate(t, "us", nil)
	zeros, markers := strings.Repeat("\x00", 1<<20), strings.Repeat("\xa8\x03PGP", 1<<18)
	large := compress(t, literal, zeros, 40)
	for name, c := range map[string]struct {
		packets string
		maxSize int64
		text    string
		written int64
	}{
		"the caller's limit":     {large, 1 << 20, "exceeds 1048576 bytes", 2 << 20},
		"nested compression":     {compress(t, large, "", 0), 10 << 30, "1100 times its size", 17 << 20},
		"deep nesting":           {compress(t, compress(t, large, "", 0), "", 0), 10 << 30, "compressed more than 2 times", 0},
		"a flood of packets":     {compress(t, "", markers, 8), 10 << 30, "bytes of headers", 0},
		"a huge user ID":         {compress(t, "\xcd\xff\x7f\xff\xff\xff", zeros, 40), 10 << 30, "bytes of headers", 0},
		"a huge signature":       {compress(t, "\xc2\xff\x7f\xff\xff\xff\x06\x00\x1b\x08\x7f\xff\xff\x00", zeros, 40), 10 << 30, "bytes of headers", 0},
		"a flood of signatures":  {compress(t, "", "\xc4\x0d\x03\x00\x08\x16AAAAAAAA\x00", 1000), 10 << 30, "8 signatures", 0},
		"padding before content": {compress(t, "\xd5\xff\x7f\xff\xff\xff", zeros, 40), 10 << 30, "bytes of headers", 0},
	} {
		t.Run(name, func(t *testing.T) {
			message := envelope(t, key, c.packets)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			var before, after runtime.MemStats
			var out countingWriter
			runtime.ReadMemStats(&before)
			start := time.Now()
			_, err := pgp.Read(ctx, &out, section(message), pgp.Policy{Decrypt: us, MaxSize: c.maxSize, Now: start})
			testkit.Within(t, "rejecting the message", time.Since(start), time.Second)
			runtime.ReadMemStats(&after)
			wantError(t, err, service.CodeTooLarge, c.text)
			if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 32<<20 || out.n > c.written {
				t.Errorf("allocated %d bytes and wrote %d; want at most 32 MiB and %d", allocated, out.n, c.written)
			}
		})
	}
	var out countingWriter
	if _, err := pgp.Read(t.Context(), &out, section(envelope(t, key, large)), pgp.Policy{Decrypt: us, MaxSize: 40 << 20}); err != nil || out.n != 40<<20 {
		t.Errorf("content that compresses well: got %d bytes, %v", out.n, err)
	}
	header := "-----BEGIN PGP MESSAGE-----\nComment: " + strings.Repeat("x", 3<<20)
	wantRejected(t, header, pgp.Policy{Decrypt: us}, service.CodeTooLarge, "bytes of headers")
}

type failingFile struct {
	io.ReaderAt
	from int64
	err  error
}

func (f failingFile) ReadAt(p []byte, offset int64) (int, error) {
	if offset+int64(len(p)) > f.from {
		return 0, f.err
	}
	return f.ReaderAt.ReadAt(p, offset)
}

func (f failingFile) Write([]byte) (int, error) { return 0, f.err }

// A lost connection or a full disk must lead to a retry, so it must not look like a damaged file.
func TestFailuresAreNotDamage(t *testing.T) {
	t.Parallel()
	_, us := generate(t, "us", nil)
	message, lost := write(t, strings.Repeat(orders, 20_000), pgp.Output{To: us}), errors.New("connection lost")
	p, size := pgp.Policy{Decrypt: us, MaxSize: 1 << 30}, int64(len(message))
	for _, from := range []int64{0, size / 2, size - 1} {
		_, err := pgp.Read(t.Context(), io.Discard, io.NewSectionReader(failingFile{section(message), from, lost}, 0, size), p)
		if _, ok := errors.AsType[*pgp.ReadError](err); !ok || !errors.Is(err, lost) {
			t.Errorf("a read that fails at byte %d: got %v", from, err)
		}
	}
	if _, err := pgp.Read(t.Context(), failingFile{err: lost}, section(message), p); !errors.Is(err, lost) {
		t.Errorf("a write that fails: got %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := pgp.Read(ctx, io.Discard, section(message), p); !errors.Is(err, context.Canceled) {
		t.Errorf("a canceled read: got %v", err)
	}
}

func TestKeysAreSharedBetweenCalls(t *testing.T) {
	t.Parallel()
	_, us := generate(t, "us", nil)
	var calls sync.WaitGroup
	for range 4 {
		calls.Go(func() {
			message, _ := tryWrite(t, orders, pgp.Output{To: us, Signer: &us[0]})
			if got, _, err := read(t, message, pgp.Policy{Decrypt: us, Verify: us}); got != orders || err != nil {
				t.Errorf("got %q, %v", got, err)
			}
		})
	}
	calls.Wait()
}

func FuzzRead(f *testing.F) {
	_, us := generate(f, "us", nil)
	for _, o := range []pgp.Output{{To: us}, {To: us, Armor: true}, {Mode: pgp.Inline, Compress: true}, {Mode: pgp.Clear}, {Mode: pgp.Detached}} {
		o.Signer = &us[0]
		f.Add(write(f, orders, o))
	}
	f.Fuzz(func(t *testing.T, message string) {
		for _, p := range []pgp.Policy{{Decrypt: us, Verify: us, MaxSize: 1 << 20}, {Verify: us, MaxSize: 1 << 20}} {
			if got, signer, err := read(t, message, p); err == nil && (got != orders || signer == nil) {
				t.Errorf("accepted %q", got)
			}
		}
		if _, err := pgp.VerifyDetached(t.Context(), strings.NewReader("other"), section(message), us, time.Now()); err == nil {
			t.Error("accepted a signature of other content")
		}
		_, _ = pgp.Parse(message, "", "")
	})
}
