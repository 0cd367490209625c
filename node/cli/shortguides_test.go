package cli_test

import "testing"

func TestTablesGuide(t *testing.T) { runGuideThen(t, "../reference/csv.md", "") }

func TestSpreadsheetsGuide(t *testing.T) { runGuideThen(t, "../reference/spreadsheets.md", "") }

func TestZatoPubSubGuide(t *testing.T) { runGuideThen(t, "../reference/zato-pubsub.md", "") }

func TestMCPGuide(t *testing.T) { runGuideThen(t, "../reference/mcp.md", "") }

func TestSecretsGuide(t *testing.T) { runGuideThen(t, "secrets.md", "") }
