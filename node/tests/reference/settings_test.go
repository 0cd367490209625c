package reference

import (
	"testing"

	"signalbox.internal/node/config"
)

func writeSettings(t *testing.T, p *page) {
	// An origin names the source of a default that depends on the host, such as "host name".
	_, origins, err := config.Load(t.TempDir(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	derived := map[string]string{}
	for _, o := range origins {
		derived[o.Key] = o.Where
	}
	var rows [][]string
	var shared []string
	for _, s := range config.Settings() {
		standard, override := code(s.Default), code(s.Env)
		if derived[s.Key] != "" {
			standard = derived[s.Key]
		}
		if s.Flag != "" {
			override += ", " + code("--"+s.Flag)
		}
		if config.IsShared(s.Key) {
			shared = append(shared, s.Key)
		}
		rows = append(rows, []string{code(s.Key), standard, prose(s.Help), override})
	}
	p.heading(2, "Settings")
	p.table([]string{"Key", "Default", "Description", "Variable and flag"}, rows)
	p.heading(2, "Settings in backups")
	p.paragraph("A [backup](../tasks/backup.md) includes these settings if they differ from their defaults: " + codes(shared) + ".")
}
