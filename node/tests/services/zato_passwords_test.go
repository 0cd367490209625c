package services_test

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const (
	plantedConfig  = "[order]\nmax = 10\npassword = planted-1\n"
	plantedEnmasse = "security: [{name: crm, type: basic_auth, username: a, password: planted-2}]"
)

// lacksPasswords searches the files of a folder.
func lacksPasswords(t *testing.T, dir string) {
	t.Helper()
	kittest.Check(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, _ error) error {
		if d != nil && d.Type().IsRegular() && !strings.HasSuffix(path, "-shm") && !strings.HasSuffix(path, "lock") {
			if content, _ := os.ReadFile(path); bytes.Contains(content, []byte("planted")) {
				t.Errorf("%s has a password in plaintext", path)
			}
		}
		return nil
	}))
}

func TestDeploymentStoresNoPasswords(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	project := func(config string) string {
		return folder(t, "a.py", configService, "user-conf/shop.conf", config, "enmasse.yaml", plantedEnmasse, "env.ini", "key=planted-3")
	}
	before := s.revision()
	s.run("deploy "+project(plantedConfig), 0, "enmasse.yaml: this file is not deployed")
	s.run("deploy "+project(plantedConfig), 0)
	if got := s.revision(); got != before+1 {
		t.Errorf("two equal deployments created %d revisions, want 1", got-before)
	}
	s.showsConfig(`{"max":10,"password":9}`)
	lacksPasswords(t, s.Dir)

	s.run("deploy "+project("[order]\npassword = abc"), 0)
	s.showsConfig(`{"password":3}`)
	lacks(t, s.run("deploy "+project("[planted"), 1, "shop.conf", "line 1: expected [section]"), "planted")

	s.run("rename userconfig project.user-conf.shop production", 0)
	s.run("deploy "+project(plantedConfig), 0, "userconfig/production provides it")
	s.showsConfig(`{"password":3}`)
}

// storeWithPasswords activates a version that contains its configuration, as deployments once stored it.
func (s *site) storeWithPasswords() {
	t := s.T
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, f := range [][2]string{{".package", "project"}, {"a.py", configService}, {"enmasse.yaml", plantedEnmasse}, {"user-conf/shop.conf", plantedConfig}} {
		kittest.Check(t, w.WriteHeader(&tar.Header{Name: f[0], Size: int64(len(f[1])), Mode: 0o644}))
		kittest.Must(w.Write([]byte(f[1])))(t)
	}
	kittest.Check(t, w.Close())
	p := odb.Package{
		Hash: fmt.Sprintf("%x", sha256.Sum256(archive.Bytes())), Name: "project", Engine: "python",
		Size: int64(archive.Len()), Services: []string{"config.show"}, Archive: archive.Bytes(),
	}
	db := kittest.Must(sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(s.Dir, "odb.sqlite")}))(t)
	defer db.Close()
	kittest.Check(t, db.PutPackages(t.Context(), []odb.Package{p}))
	s.Apply("{kind: service, name: config.show, spec: {engine: python, package: project, hash: " + p.Hash + "}}")
}

func TestStoredPasswordsAreWithheld(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s, ctx := start(t, testkit.Python(t)), t.Context()
	s.storeWithPasswords()
	s.showsConfig(`{"max":"10","password":9}`)
	source := kittest.Must(s.API.Call(ctx, serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: "config.show"}))(t)
	lacks(t, kittest.JSON(t, source), "planted")
	if want := []string{"enmasse.yaml", "user-conf/shop.conf"}; !slices.Equal(source.Withheld, want) {
		t.Errorf("withheld %v, want %v", source.Withheld, want)
	}

	export, before := filepath.Join(t.TempDir(), "export"), s.revision()
	s.run("export --project "+export, 0, "user-conf/shop.conf of the package project is omitted")
	lacksPasswords(t, export)
	s.run("apply --project "+export, 0)
	if got := s.revision(); got != before {
		t.Errorf("applying the export created %d revisions", got-before)
	}

	// A change of the code must not lose the configuration.
	edited := []api.Package{api.NewPackage("project", map[string][]byte{"a.py": []byte(configService + "# edited\n")})}
	_, err := s.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Packages: edited}))
	kittest.WantText(t, fmt.Sprint(err), "first run signalbox set userconfig project.shop")
	promotion := promotionapi.MergeRequest{Packages: edited, Untracked: true, Answers: promotionapi.MergeAnswers{Take: []string{"package/project"}}}
	merge := kittest.JSON(t, kittest.Must(s.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(promotion)))(t))
	kittest.WantText(t, merge, "first run signalbox set userconfig project.shop", "# edited")
	lacks(t, merge, "planted")
	kittest.Must(s.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: edited})))(t)
	s.showsConfig(`{"max":10,"password":9}`)
	lacks(t, s.run(fmt.Sprintf("revert %d --dry-run -o json", s.revision()), 0, "# edited"), "planted")
}

func TestDeployFolderEncryptsUserConfig(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s := start(t, testkit.Python(t))
	dir := filepath.Join(s.Dir, "deploy", "project")
	wantConfig := func(want string) {
		t.Helper()
		testkit.Eventually(t, "the service reads "+want, func() bool {
			a, err := s.API.Invoke(t.Context(), "config.show", nil, "")
			return err == nil && string(a.Body) == want
		})
	}
	kittest.Check(t, os.CopyFS(dir, os.DirFS(folder(t, "a.py", configService, "user-conf/shop.conf", plantedConfig))))
	wantConfig(`{"max":10,"password":9}`)
	lacks(t, kittest.JSON(t, kittest.Must(s.API.Call(t.Context(), serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: "config.show"}))(t))+s.run("export", 0), "planted")
	kittest.Check(t, os.WriteFile(filepath.Join(dir, "user-conf", "shop.conf"), []byte("[order]\npassword = abc"), 0o600))
	wantConfig(`{"password":3}`)
}
