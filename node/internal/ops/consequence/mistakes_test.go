package consequence_test

import (
	"maps"
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/odb"
)

func TestConsequencesOfNewDefinitions(t *testing.T) {
	t.Parallel()
	stored := maps.Clone(site)
	stored["channel/open"], stored["channel/off"] = "path: /open, service: mail", "path: /off, service: mail, enabled: false"
	stored["outgoing/db"] = "type: sql, driver: sqlite, database: b.db"
	channel := func(members string) definitions { return definitions{"channel/new": "service: mail, " + members} }
	const files, database = "transport: file, connection: files, ", "type: sql, driver: sqlite, database: a.db, "
	const deletes = "service: mail, " + files + `file: {pattern: "*.edi", after: delete}`
	stored["channel/idle"] = deletes + ", enabled: false"
	checkCases(t, stored, map[string]editCase{
		"a credential":          {change: channel("path: /new, security: [acme]")},
		"an allowlist":          {change: channel("path: /new, allow_ips: [10.0.0.0/8]")},
		"a disabled channel":    {change: channel("path: /new, enabled: false")},
		"a public successor":    {change: definitions{"channel/open": deleted, "channel/new": stored["channel/open"]}},
		"other files":           {change: channel(files + `file: {pattern: "*.xml"}`)},
		"a new table":           {change: definitions{"outgoing/new": database + `init: ["create table if not exists t (a int references u on delete cascade)"]`}},
		"a public channel":      {channel("path: /new"), "channel_public", "channel new"},
		"an open allowlist":     {channel("path: /new, allow_ips: [0.0.0.0/0]"), "channel_public", ""},
		"an enabled public one": {definitions{"channel/off": "path: /off, service: mail"}, "channel_public", "channel off"},
		"deleted files":         {channel(files + `file: {pattern: "*.xml", after: delete}`), "source_deletes_files", ""},
		"deleted files again":   {definitions{"channel/idle": deletes}, "source_deletes_files", "channel idle"},
		"deleted rows":          {channel("transport: sql, connection: db, sql: {table: t, mode: claim}"), "source_deletes_rows", "table t"},
		"the same files":        {channel(files + `file: {pattern: "*.{a,b}, *.csv"}`), "source_shared", "same source as inbox"},
		"a dropped table":       {definitions{"outgoing/new": database + `init: ["DROP TABLE t"]`}, "init_deletes", ""},
	})
}

func TestExposureOfServices(t *testing.T) {
	t.Parallel()
	stored := maps.Clone(site)
	const lan = "path: /lan, allow_ips: [10.0.0.0/8], service: "
	maps.Copy(stored, definitions{
		"service/status": "engine: go", "service/purge": "engine: go",
		"channel/open": "path: /open, service: status", "channel/mail": "path: /mail, service: mail", "channel/lan": lan + "status",
	})
	open := func(members string) definitions { return definitions{"channel/open": "path: /open, " + members} }
	checkCases(t, stored, map[string]editCase{
		"a public service":    {open("service: mail"), "service", ""},
		"with a credential":   {open("service: shop, security: [acme]"), "channel_needs_credential service", ""},
		"a protected service": {open("service: shop"), "service service_public", "Anyone can then call the service shop through the channel open"},
		"an internal service": {open("service: purge"), "service service_public", "purge"},
		"a successor":         {definitions{"channel/open": deleted, "channel/new": "path: /open, service: shop"}, "service service_public", "channel new"},
		"a new channel":       {definitions{"channel/new": "path: /new, service: shop"}, "channel_public service_public", ""},
		"an internal network": {definitions{"channel/lan": lan + "shop"}, "service service_unprotected", "channel lan"},
		"a first channel":     {definitions{"channel/new": "path: /new, service: purge"}, "channel_public", ""},
	})
}

func TestRepeatedInput(t *testing.T) {
	t.Parallel()
	stored := maps.Clone(site)
	const queue = "transport: topic, service: ship.queue.erp, topic: {name: ship.queue.erp}"
	const keeps = `transport: file, connection: files, service: shop, file: {after: keep, pattern: "*.xml"}`
	maps.Copy(stored, definitions{
		"service/ship.queue.erp": "engine: go", "channel/shipq": queue,
		"channel/keeps": keeps, "job/off": site["job/nightly"] + ", enabled: false", "job/east": site["job/nightly"] + ", payload: {site: east, all: true}",
	})
	job := func(members string) definitions { return definitions{"job/copy": site["job/nightly"] + members} }
	checkCases(t, stored, map[string]editCase{
		"another payload":    {change: job(", payload: {site: west}")},
		"a disabled copy":    {change: job(", enabled: false")},
		"a job's new name":   {definitions{"job/nightly": deleted, "job/copy": site["job/nightly"]}, "schedule_stops", ""},
		"another receiver":   {change: definitions{"channel/copy": strings.Replace(site["channel/push"], "crm", "erp", 1)}},
		"other files":        {change: definitions{"channel/copy": strings.Replace(keeps, "xml", "txt", 1)}},
		"a copied job":       {job(""), "job_repeats", "service shop with the same input as nightly,"},
		"an equal payload":   {job(", payload: {all: true, site: east}"), "job_repeats", "as east,"},
		"an enabled copy":    {definitions{"job/off": site["job/nightly"]}, "job_repeats", "job off"},
		"the same topic":     {definitions{"channel/copy": site["channel/push"]}, "channel_repeats", "as push,"},
		"a target's queue":   {definitions{"channel/ship.queue.erp": queue}, "channel_repeats", "as shipq,"},
		"a queue's new name": {change: definitions{"channel/shipq": deleted, "channel/ship.queue.erp": queue}},
		"retained files":     {definitions{"channel/copy": keeps}, "channel_repeats", "as keeps,"},
	})
}

func TestConsequencesOfSettings(t *testing.T) {
	t.Parallel()
	stored := maps.Clone(site)
	maps.Copy(stored, definitions{
		"outgoing/db":    "type: sql, driver: sqlite, database: a.db",
		"outgoing/erp":   site["outgoing/erp"] + ", rate_limit: {requests: 5}",
		"channel/rows":   `transport: sql, connection: db, service: mail, sql: {table: t, mode: position, where: "a = 1"}`,
		"channel/inbox":  site["channel/inbox"] + ", csv: {decimal: comma}, expect_every: 26h, track: {order: id}",
		"channel/orders": site["channel/orders"] + ", rate_limit: {requests: 5}",
		"job/nightly":    site["job/nightly"] + ", retries: 2, on_success: weekly",
		"job/weekly":     `service: shop, cron: "0 3 * * 1"`,
		"balancer/main":  "policy: cookie, policy_key: id",
		"notifier/chat":  "type: webhook, url: <hook>, format: slack",
		"pubsub/erp":     site["pubsub/erp"] + ", topics: [news]",
	})
	set := func(key, old, text string) definitions {
		return definitions{key: strings.Replace(stored[key], old, text, 1)}
	}
	plus := func(key, members string) definitions { return definitions{key: stored[key] + ", " + members} }
	checkCases(t, stored, map[string]editCase{
		"a further pattern":       {change: set("channel/inbox", "*.csv", "*.csv,*.xml")},
		"a first date format":     {change: set("channel/inbox", "decimal", "date_format: dd.MM.yyyy, decimal")},
		"a marker instead":        {change: set("channel/inbox", "pattern", `settle: 0s, done_file: "{name}.ok", pattern`)},
		"an allowed address":      {change: set("outgoing/erp", "allow: [", "allow: [192.168.1.5, ")},
		"a log level":             {change: definitions{"monitoring/main": "logs: {levels: {mesh: debug}}"}},
		"weekdays only":           {change: set("job/nightly", "* * *", "* * 1-5")},
		"an equal zone":           {change: plus("job/nightly", "zone: Atlantic/Reykjavik")},
		"all files":               {set("channel/inbox", "*.csv", "*"), "source_widens", "already in files"},
		"subfolders":              {set("channel/inbox", "pattern", "subfolders: 2, pattern"), "source_widens", ""},
		"no settling":             {set("channel/inbox", "pattern", "settle: 0s, pattern"), "files_incomplete", ""},
		"any order":               {set("channel/inbox", "pattern", "oldest_first: false, pattern"), "order_ignored", ""},
		"another decimal mark":    {set("channel/inbox", "comma", "point"), "parsing", "inbox"},
		"one attempt":             {plus("channel/inbox", "attempts: 1"), "retries_end", ""},
		"no expected message":     {set("channel/inbox", "26h", "0s"), "silence_unnoticed", ""},
		"another business key":    {set("channel/inbox", "order:", "number:"), "business_keys_removed", ": order."},
		"another start":           {set("channel/rows", "mode", "start: newest, mode"), "source_forgets", ""},
		"another condition":       {set("channel/rows", "a = 1", "a = 2"), "rows_selected", ""},
		"no condition":            {set("channel/rows", "a = 1", ""), "rows_unfiltered", ""},
		"a small backlog":         {set("channel/push", "name:", "max_messages: 10, name:"), "backlog_limited", ""},
		"another status":          {plus("channel/orders", "status: 204"), "response_differs", ""},
		"separate parameters":     {plus("channel/orders", "params: separate"), "requests_differ", ""},
		"no rate limit":           {set("channel/orders", "requests: 5", "requests: 0"), "rate_unlimited", ""},
		"no outgoing limit":       {set("outgoing/erp", "requests: 5", "requests: 0"), "outgoing_rate_unlimited", ""},
		"cloud metadata":          {set("outgoing/erp", "allow: [", "allow: [169.254.0.0/16, "), "metadata_allowed", ""},
		"a proxy":                 {plus("outgoing/erp", `proxy: {url: "http://proxy.example:3128"}`), "proxy", "service/shop"},
		"few rows":                {plus("outgoing/db", "max_rows: 10"), "results_limited", "channel/rows"},
		"weekly instead of daily": {set("job/nightly", "* * *", "* * 1"), "schedule_slower", "5 instead of 26"},
		"yearly":                  {set("job/weekly", "* * 1", "1 1 *"), "schedule_slower", "0 instead of 5"},
		"another zone":            {plus("job/nightly", "zone: Asia/Tokyo"), "zone", "Asia/Tokyo instead of UTC"},
		"overlapping runs":        {plus("job/nightly", "overlap: allow"), "runs_overlap", ""},
		"canceled runs":           {plus("job/nightly", "overlap: cancel"), "runs_canceled", ""},
		"skipped runs":            {plus("job/nightly", "missed: skip"), "missed_runs_skipped", ""},
		"no retries":              {set("job/nightly", "retries: 2", "retries: 0"), "retries_end", "job/nightly"},
		"no next job":             {set("job/nightly", ", on_success: weekly", ""), "followers_removed", ": weekly."},
		"one call at a time":      {plus("service/shop", "max_in_flight: 1"), "calls_limited", "beyond 1"},
		"round robin":             {definitions{"balancer/main": "local_first: false"}, "affinity_ends", ""},
		"all content":             {definitions{"monitoring/main": "messages: {content: all}"}, "all_content_stored", ""},
		"little content":          {definitions{"monitoring/main": "messages: {max_content: 1KiB}"}, "content_limited", "1KiB"},
		"another alert format":    {set("notifier/chat", "slack", "teams"), "notifier_format", ""},
		"a removed subscription":  {set("pubsub/erp", "[news]", "[]"), "subscriptions_end", "news"},
	})
}

func TestConsequencesOfAccounts(t *testing.T) {
	t.Parallel()
	type change = consequence.AccountChange
	two, three := []string{"ann", "bob"}, []string{"ann", "bob", "eve"}
	for name, c := range map[string]struct {
		change      change
		codes, text string
	}{
		"a new password":     {change: change{Own: true, Before: odb.Admin, After: odb.Admin, HasPassword: true, Administrators: two}},
		"a disabled user":    {change: change{Before: odb.Operator}},
		"an enabled user":    {change: change{After: odb.Operator, Tokens: []odb.Role{odb.Developer}}},
		"one of three":       {change: change{Before: odb.Admin, Administrators: three}},
		"the last other one": {change{Before: odb.Admin, Administrators: two}, "one_admin_remains", "bob is then the only"},
		"the last password":  {change{Before: odb.Admin, After: odb.Admin, Administrators: two[:1]}, "no_admin_remains", ""},
		"oneself":            {change{Own: true, Before: odb.Admin, Administrators: three}, "own_access_ends", ""},
		"one's own role":     {change{Own: true, Before: odb.Admin, After: odb.Viewer, Administrators: three}, "own_role_lower", "viewer"},
		"an administrator":   {change{Before: odb.Viewer, After: odb.Admin}, "account_admin", "ann"},
		"a developer":        {change{Before: odb.Viewer, After: odb.Developer}, "account_developer", ""},
		"an API client":      {change{Before: odb.Developer, Tokens: []odb.Role{odb.Developer}}, "account_tokens_end", "(1)"},
		"a limited client": {
			change{Before: odb.Developer, After: odb.Operator, Tokens: []odb.Role{odb.Developer, odb.Viewer, odb.Developer}},
			"account_role_lower account_tokens_limited", "(2)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.change.Name = "ann"
			wantConsequences(t, consequence.OfAccount(c.change), c.codes, c.text)
		})
	}
}
