package kv_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

func TestExport(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "redis.log")
	s, stop := storeIn(t, file, "acme", nil)
	var items []any
	for i := range 2500 {
		items = append(items, fmt.Sprint("item ", i))
	}
	writes := []kv.Command{
		{Name: "SET", Key: "kv:empty", Args: []any{""}},
		{Name: "SET", Key: "kv:expiring", Args: []any{"\xff\r\n", "PX", 3_600_000}},
		{Name: "RPUSH", Key: "kv:list", Args: items},
		{Name: "HSET", Key: "kv:hash", Args: items},
		{Name: "SET", Key: "cache:c/1", Args: []any{"omitted"}},
	}
	for i := range 196 { // two full pages in all
		writes = append(writes, kv.Command{Name: "SET", Key: fmt.Sprint("kv:n/", i), Args: []any{i}})
	}
	testkit.Eventually(t, "Redis is available", func() bool { return s.State().Err == nil })
	if _, err := s.Do(t.Context(), writes...); err != nil {
		t.Fatal(err)
	}
	var running, stopped bytes.Buffer
	if err := s.Export(t.Context(), &running); err != nil {
		t.Fatal(err)
	}
	stop()
	if err := kv.ExportFile(t.Context(), file, slog.New(slog.DiscardHandler), &stopped); err != nil {
		t.Fatal(err)
	}
	for name, log := range map[string][]byte{"running": running.Bytes(), "stopped": stopped.Bytes()} {
		path := filepath.Join(t.TempDir(), "redis.log")
		if err := os.WriteFile(path, log, 0o600); err != nil {
			t.Fatal(err)
		}
		d, err := embedded.Open(embedded.Config{File: path})
		if err != nil {
			t.Fatal(err)
		}
		got := []any{
			len(d.Keys("", "", 1000)), d.Do("GET", "kv:empty"), d.Do("PTTL", "kv:empty"), d.Do("GET", "kv:expiring"), d.Do("GET", "kv:n/195"),
			d.Do("HLEN", "kv:hash"), d.Do("HGET", "kv:hash", "item 2498"), d.Position().After(embedded.Position{}),
		}
		if want := []any{200, "", int64(-1), "\xff\r\n", "195", int64(1250), "item 2499", true}; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
		if !reflect.DeepEqual(d.Do("LRANGE", "kv:list", "0", "-1"), items) {
			t.Errorf("%s: the list differs", name)
		}
		if ttl := d.Do("PTTL", "kv:expiring").(int64); ttl <= 0 || ttl > 3_600_000 {
			t.Errorf("%s: the key expires in %d ms", name, ttl)
		}
	}
}

func TestExportRejectsDamagedLog(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "redis.log")
	if err := os.WriteFile(file, []byte("signalbox redis 1\n\x01\x00\x00\x00corrupt record"), 0o600); err != nil {
		t.Fatal(err)
	}
	err := kv.ExportFile(t.Context(), file, slog.New(slog.DiscardHandler), &bytes.Buffer{})
	if err == nil || !strings.Contains(err.Error(), "is damaged") {
		t.Errorf("got %v", err)
	}
}
