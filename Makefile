# What a developer types. `make` alone lists it. Everything that is missing is installed on
# first use and named: Debian packages by build/setup.sh, tools into .tools, modules by go.

SHELL       := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS   += --no-print-directory

# The Go tools, each pinned and kept in a folder that carries its version.
GOLANGCI_VERSION  := v2.16.0
BENCHSTAT_VERSION := v0.0.0-20260929162123-406019bb8b68
VULNCHECK_VERSION := v1.11.0
NFPM_VERSION      := v2.49.1
WINRES_VERSION    := v0.3.3
H2SPEC_VERSION    := v2.2.1+incompatible
# MySQL, which Debian does not have: the one of make test-integration, and those that make chaos tries as well.
MYSQL_VERSION     := 9.6.0
MYSQL_OLDER       := 8.0.33 8.4.2
MINIO_VERSION     := 2025.01.20.14.49.07
# The RabbitMQ that make chaos tests in addition to Debian's.
RABBITMQ_VERSION  := 4.2.5
# The oldest and the newest supported CPython, which make chaos tests, each with its libraries.
PYTHON_VERSIONS   := 3.10,pydantic=1 3.14,pydantic=2
WINDOWS_PYTHON    := 3.11
PYTHON_LIBRARIES  := pytest,numpy,lxml,sqlalchemy
# The paths are relative, because make splits the name of a target at spaces.
GOLANGCI  := .tools/golangci-lint-$(GOLANGCI_VERSION)/golangci-lint
BENCHSTAT := .tools/benchstat-$(BENCHSTAT_VERSION)/benchstat
VULNCHECK := .tools/govulncheck-$(VULNCHECK_VERSION)/govulncheck
NFPM      := .tools/nfpm-$(NFPM_VERSION)/nfpm
WINRES    := .tools/go-winres-$(WINRES_VERSION)/go-winres
H2SPEC    := .tools/h2spec-$(H2SPEC_VERSION)/h2spec

# What the integration, chaos and bench tiers install.
SERVERS := curl haproxy postgresql pgbouncer mariadb-server redis-server default-jdk-headless libh2-java iproute2 iptables strace python3-lxml python3-sqlalchemy \
	python3-pytest python3-pydantic python3-numpy python3-hl7 python3-pymodbus python3-serial-asyncio socat gnupg sqlite3 \
	rabbitmq-server mosquitto mosquitto-clients openssh-server vsftpd samba smbclient dovecot-imapd dovecot-submissiond slapd python3-zeep python3-suds php-soap php-cli umoci oathtool zbar-tools
# What build/wine.sh needs to run Windows binaries.
WINE_PACKAGES := wine wine64 gcc-mingw-w64-x86-64-win32
# What only the chaos tier installs.
CHAOS_SERVERS := kcat samba-ad-dc samba-ad-provision apache2-bin libapache2-mod-auth-gssapi gss-ntlmssp
DESKTOP := gcc nodejs npm pkg-config libgtk-3-dev libwebkit2gtk-4.1-dev xvfb openbox xdotool imagemagick dbus fonts-dejavu-core
# What the tests in build/tiers/smoke.go need.
SMOKE := postgresql openssh-server iproute2 iptables chromium $(WINE_PACKAGES) $(DESKTOP)

# Runs a tier with the binary that test-binary builds once for all packages.
TEST_DIR := $(CURDIR)/build/dev/test
TIER     := SIGNALBOX_TEST_BINARY="$(TEST_DIR)/signalbox" go run ./build/tiers
# Names the desktop app only if test-desktop could build it.
WITH_DESKTOP := SIGNALBOX_TEST_DESKTOP="$$(ls "$(TEST_DIR)/signalbox-desktop" 2>/dev/null || true)"
WITH_WINDOWS := SIGNALBOX_TEST_WINDOWS_BINARY="$(TEST_DIR)/signalbox.exe"
WITH_TOOLS   := $(WITH_WINDOWS) PATH="$(CURDIR)/$(dir $(H2SPEC)):$$PATH" SIGNALBOX_TEST_PACKAGE="$(TEST_DIR)/signalbox.deb"

# All targets share one build cache through build/env.sh. Only releases are built without it.
export CGO_ENABLED := 0
ifeq ($(filter dist distcheck,$(MAKECMDGOALS)),)
export GOFLAGS := $(shell command -v go >/dev/null && . build/env.sh && printf %s "$$GOFLAGS")
endif

# Linking takes a fifth of the CPU time of tests that bypass Go's test cache; see build/toolexec.sh.
LINK_CACHE_KB := 12000000
test-smoke test-integration chaos bench e2e: export SIGNALBOX_LINK_CACHE_KB := $(LINK_CACHE_KB)
ifneq ($(filter true 1,$(CI)),)
export SIGNALBOX_LINK_CACHE_KB := $(LINK_CACHE_KB)
endif

ifeq ($(FRESH),1)
export SIGNALBOX_TEST_FRESH := 1
endif

.PHONY: help run desktop ui e2e screenshots lint lint-platforms test test-smoke test-integration chaos check bench bench-go fmt docs audit icons dist distcheck clean go
.PHONY: test-binary smoke-servers test-servers test-desktop test-windows test-browser test-modules test-package
# A tier's prerequisites install programs and then build with them, in the listed order.
.NOTPARALLEL:

help: ## List these targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ printf "  make %-17s %s\n", $$1, $$2 }'

run: go ## Build and run a node with the demo and web console; data is stored in build/dev/demo
	@exec build/run.sh

desktop: go ## Build and run the desktop app from source (pass flags in ARGS="…")
	@build/desktop.sh run $(ARGS)

ui: ## Build the UI into frontend/dist, for binaries built with -tags ui
	@build/ui.sh build

e2e: go ## Run the UI tests in Chromium against a real cluster, in light and dark themes (several minutes); DIR=… also captures every screen
	@build/ui.sh e2e $(if $(DIR),$(DIR)/)

screenshots: go ## Retake the pictures of the manual in docs/images (NAMES="…" selects some)
	@build/ui.sh pictures $(NAMES)

lint: go $(GOLANGCI) ## Check formatting, lint rules for Go, TypeScript and Python, types, go.mod and licences, and compile for Windows
	@echo "==> go mod tidy -diff"
	@go mod tidy -diff
	@echo "==> golangci-lint fmt --diff (fix with: make fmt)"
	@$(GOLANGCI) fmt --diff
	@build/golint.sh $(GOLANGCI)
	@go test ./build/rules
	@build/ui.sh lint
	@build/typecheck.sh
	@build/pycheck.sh
	@build/dist.sh licences

lint-platforms: go $(GOLANGCI) ## Lint the Go files of every platform and build tag, and compile for macOS (part of test-integration)
	@build/golint.sh $(GOLANGCI) all

test: $(if $(PKG),go,test-binary) ## Run the unit tests whose inputs changed, Go and UI (FRESH=1 runs all; PKG=./DIR and RUN=regexp select Go tests)
ifdef PKG
	@go test -count=1 -run '$(value RUN)' $(PKG)
else
	@$(if $(RUN),$(error RUN requires PKG, as in: make test PKG=./lb RUN=TestName))
	@if [ '$(FRESH)' = 1 ]; then go clean -testcache; fi
	@$(TIER) unit
endif

test-smoke: test-binary smoke-servers test-desktop test-windows test-browser ## Run the smoke set of the gate: the drill, PostgreSQL, the race detector, Chromium, the desktop window, Wine
	@$(WITH_DESKTOP) $(WITH_WINDOWS) $(TIER) smoke '$(value ONLY)'

test-integration: test-binary test-servers test-windows test-browser test-modules test-package $(GOLANGCI) ## Run the checks that are not in the gate; skips unchanged suites that passed (ONLY=regexp, FRESH=1)
	@go test -c -o "$(TEST_DIR)/source-node" ./node/internal/connector/sourcetest
	@SIGNALBOX_TEST_SOURCE_NODE="$(TEST_DIR)/source-node" $(WITH_TOOLS) $(TIER) integration '$(value ONLY)'

chaos: test-binary test-servers test-desktop test-windows test-modules test-package ## Run the chaos tier: long fault runs with a random seed; skips unchanged suites that passed (ONLY=regexp, FRESH=1)
	@build/setup.sh --optional $(CHAOS_SERVERS) $(foreach v,$(MYSQL_OLDER),mysql-server=$(v)) rabbitmq-server=$(RABBITMQ_VERSION) \
		$(foreach v,$(PYTHON_VERSIONS),python=$(v),$(PYTHON_LIBRARIES)) windows-python=$(WINDOWS_PYTHON)
	@if build/setup.sh --check nodejs npm; then build/plsql.sh; fi
	@$(WITH_DESKTOP) $(WITH_TOOLS) $(TIER) chaos '$(value ONLY)'

test-binary: go
	@echo "==> go build ./node/cmd/signalbox"
	@build/update-binary.sh "$(TEST_DIR)/signalbox" ./node/cmd/signalbox

smoke-servers:
	@build/setup.sh --optional $(SMOKE)

test-servers: go $(H2SPEC)
	@build/setup.sh --optional $(SERVERS) $(WINE_PACKAGES) $(DESKTOP) chromium mysql-server=$(MYSQL_VERSION) minio-server=$(MINIO_VERSION)
	@if build/setup.sh --check nodejs npm >/dev/null; then build/ui.sh deps; fi

test-desktop: go
	@rm -f "$(TEST_DIR)/signalbox-desktop"
	@if build/setup.sh --check $(DESKTOP) >/dev/null; then build/desktop.sh build "$(TEST_DIR)/signalbox-desktop"; fi

test-windows: go
	@if build/setup.sh --check $(WINE_PACKAGES) >/dev/null; then echo "==> GOOS=windows go build ./node/cmd/signalbox"; \
		GOOS=windows GOARCH=amd64 go build -o "$(TEST_DIR)/signalbox.exe" ./node/cmd/signalbox; fi

# The browser suites run side by side, so what they share is built first.
test-browser: go
	@if build/setup.sh --check nodejs npm chromium >/dev/null; then build/ui.sh programs; fi

# TestServicesInGo builds offline in a workspace, which needs more modules than the node does.
test-modules: test-binary
	@export GOWORK="$(TEST_DIR)/modules.work"; rm -f "$$GOWORK"; go work init "$(CURDIR)"; go list -deps ./node/... >/dev/null

test-package: test-binary $(NFPM)
	@rm -f "$(TEST_DIR)/signalbox.deb"
	@if build/setup.sh --check nodejs npm dpkg-deb >/dev/null; then NFPM="$(CURDIR)/$(NFPM)" build/dist.sh deb "$(TEST_DIR)/signalbox.deb"; fi

check: lint ## Run the pre-commit checks: make lint, the desktop app for Windows, then make test
	@build/desktop.sh windows
	@$(MAKE) test

bench: test-binary test-servers test-desktop ## Run the bench tier and print a table of results and targets; skips unchanged suites that passed (ONLY=regexp, FRESH=1)
	@build/setup.sh wrk haproxy nginx gunicorn python3-gevent python3-psycopg2 python3-pymysql python3-requests postgresql mariadb-server e2fsprogs
	@$(WITH_DESKTOP) $(TIER) bench '$(value ONLY)'

# The suite "Go benchmarks" of the bench tier. benchstat needs COUNT=6 for confidence intervals.
bench-go: go $(BENCHSTAT)
	@mkdir -p build/dev
	@echo "==> go test -bench . (into build/dev/bench.txt)"
	@SIGNALBOX_TEST_TIER=bench go test -run '^$$' -bench . -benchmem -count $(or $(COUNT),1) -benchtime 200ms \
		$$(go list -find -f '{{.Dir}}' ./... | while read -r dir; do ! grep -qs '^func Benchmark' "$$dir"/*_test.go || echo ".$${dir#"$$PWD"}"; done) | tee build/dev/bench.tmp
	@if [ -f build/dev/bench.txt ]; then mv build/dev/bench.txt build/dev/bench-before.txt; fi
	@mv build/dev/bench.tmp build/dev/bench.txt
	@if [ -f build/dev/bench-before.txt ]; then \
		echo "==> benchstat: previous run compared with this run"; \
		$(BENCHSTAT) build/dev/bench-before.txt build/dev/bench.txt; \
	fi

fmt: go $(GOLANGCI) ## Format all Go code (gofumpt, grouped imports) and the Python SDK
	@$(GOLANGCI) fmt
	@build/pycheck.sh --fix

docs: go ## Regenerate the reference pages in docs/reference, the UI's API types, app/rules.go and the tables of declarations from the code
	@echo "==> go run ./node/cmd/declgen"
	@go run ./node/cmd/declgen
	@echo "==> go run ./app/typegen"
	@go run ./app/typegen
	@echo "==> SIGNALBOX_UPDATE=1 go test ./node/tests/reference"
	@SIGNALBOX_UPDATE=1 go test -count=1 ./node/tests/reference

audit: go $(VULNCHECK) ## Check the binary's dependencies for known vulnerabilities (queries vuln.go.dev)
	@$(VULNCHECK) ./node/cmd/signalbox

icons: go ## Regenerate the committed icons from frontend/public/icon.svg
	@build/setup.sh librsvg2-bin
	@echo "==> go run ./build/icons"
	@go run ./build/icons

dist: go $(NFPM) $(WINRES) ## Build the release packages, archives and installers into dist; SIGNING_KEY=FILE signs them for remote upgrades
	@build/setup.sh git zip nodejs npm gcc pkg-config libgtk-3-dev libwebkit2gtk-4.1-dev nsis
	@NFPM="$(CURDIR)/$(NFPM)" WINRES="$(CURDIR)/$(WINRES)" build/dist.sh

distcheck: ## Test the output of make dist on Debian: install, start, upgrade, remove (root, several minutes)
	@build/dist-check.sh

clean: ## Remove build output and stored test results, except .tools and the demo data
	rm -rf build/dev/results dist frontend/dist build/dev/signalbox build/dev/signalbox-desktop build/dev/signalbox-desktop.exe build/dev/bench.tmp

go:
	@build/setup.sh go

define install
	@echo "==> go install $(1)@$(2) into .tools (once, takes several minutes)"
	@GOBIN="$(CURDIR)/$(@D)" go install $(1)@$(2)
endef

$(GOLANGCI):
	$(call install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint,$(GOLANGCI_VERSION))

$(BENCHSTAT):
	$(call install,golang.org/x/perf/cmd/benchstat,$(BENCHSTAT_VERSION))

$(VULNCHECK):
	$(call install,golang.org/x/vuln/cmd/govulncheck,$(VULNCHECK_VERSION))

$(NFPM):
	$(call install,github.com/goreleaser/nfpm/v2/cmd/nfpm,$(NFPM_VERSION))

$(WINRES):
	$(call install,github.com/tc-hib/go-winres,$(WINRES_VERSION))

$(H2SPEC):
	$(call install,github.com/summerwind/h2spec/cmd/h2spec,$(H2SPEC_VERSION))
