package config

import (
	"errors"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/statefiletest"
)

func writeFor(t *testing.T, path, text string, mode os.FileMode) {
	t.Helper()
	err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), mode),
		os.Chmod(path, mode))
	if err != nil {
		t.Fatal(err)
	}
}

func TestAMemberHasTheSharedClustersBesideTheirOwn(t *testing.T) {
	team, env := statefiletest.InstallPackage(t), Env{Home: t.TempDir()}
	writeFor(t, team.Config, "read_only = true\n[clusters.shop]\nseeds = ['db1']\npassword = 'p'\n"+
		"[clusters.both]\nseeds = ['theirs']\n", 0o640)
	writeFor(t, Path(env), "read_only = false\nascii = true\n[clusters.both]\nseeds = ['mine']\n", 0o600)
	writeFor(t, team.Recording("shop"), "", 0o640)
	writeFor(t, team.Recording("both"), "", 0o640)

	shop, err := Resolve(t.Context(), Flags{Args: []string{"shop"}}, env)
	if err != nil || shop.Seeds[0] != "db1:3306" || !shop.ReadOnly || !shop.ASCII || len(shop.Warnings) > 0 {
		t.Fatalf("want the shared cluster, read-only, in ASCII and without a warning; got %+v, %v", shop, err)
	}
	both, err := Resolve(t.Context(), Flags{Args: []string{"both"}}, env)
	if err != nil || both.Seeds[0] != "mine:3306" {
		t.Fatalf("want the own cluster, got %+v, %v", both, err)
	}
	if shop.Recording != team.Recording("shop") || both.Recording != "" {
		t.Errorf("want a recording of the shared cluster only, got %q and %q", shop.Recording, both.Recording)
	}
	if names, err := new(Fleet).Names(env, ""); !slices.Equal(names, []string{"both", "shop"}) {
		t.Errorf("want the clusters of both files, got %q, %v", names, err)
	}
}

func TestTheServicesAreNeverAdvisedOutOfTheirFile(t *testing.T) {
	team := statefiletest.InstallPackage(t)
	writeFor(t, team.Config, "[clusters.shop]\nseeds = ['db1']\npassword = 'p'\n", 0o644)
	shop, err := Resolve(t.Context(), Flags{}, Env{Home: t.TempDir()})
	if err != nil || len(shop.Warnings) != 1 || !strings.HasSuffix(shop.Warnings[0], ShareCommand(team.Config, "640")) {
		t.Errorf("want one warning that keeps the file for the group, got %+v, %v", shop, err)
	}
}

func TestFilesAreJudgedAsAnotherUserSeesThem(t *testing.T) {
	t.Setenv("TMPDIR", "/tmp") // which anybody can enter
	dir := t.TempDir()
	if err := errors.Join(os.Chmod(filepath.Dir(dir), 0o755), os.Chmod(dir, 0o755)); err != nil {
		t.Fatal(err)
	}
	path := func(name string) string { return filepath.Join(dir, name) }
	writeFor(t, path("notify.py"), "#!/bin/sh\n", 0o755)
	writeFor(t, path("orphan"), "#!/usr/bin/env no-such-program\n", 0o755)
	writeFor(t, path("private-program"), "", 0o700)
	writeFor(t, path("open"), "", 0o644)
	writeFor(t, path("private"), "", 0o600)
	writeFor(t, path("home/open"), "", 0o644)
	for line, faults := range map[string]int{
		"notify.py open": 0, "notify.py private": 1, "notify.py absent": 1, "notify.py home/open": 1,
		"orphan": 1, "private-program": 1, "absent": 1,
	} {
		var argv []string
		for name := range strings.FieldsSeq(line) {
			argv = append(argv, path(name))
		}
		view := &serviceView{account: &user.User{Username: "other", Uid: "65001", Gid: "65001"}}
		view.program("on_finding", argv)
		if len(view.faults) != faults {
			t.Errorf("%s: want %d faults, got %+v", line, faults, view.faults)
		}
	}
}
