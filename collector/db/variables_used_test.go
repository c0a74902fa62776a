package db

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	readsSetting = regexp.MustCompile(`\b(?:Setting|Running|Variable|setting|variable)\((?:[\w.]+, )?"([a-z_0-9]+)"\)`)
	ruleFolders  = []string{"model", "collector/source"}
)

// A rule's own test gives it any setting, so only this one notices that no server is asked for it.
func TestEachSettingThatARuleReadsIsCollected(t *testing.T) {
	root, found := os.DirFS("../.."), 0
	for _, folder := range ruleFolders {
		err := fs.WalkDir(root, folder, func(file string, _ fs.DirEntry, err error) error {
			if !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			text, err := fs.ReadFile(root, file)
			for _, m := range readsSetting.FindAllStringSubmatch(string(text), -1) {
				found++
				if name := m[1]; !strings.HasPrefix(name, "wsrep") && !slices.Contains(shownVariables, name) {
					t.Errorf("%s reads %s: add it to shownVariables", file, name)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("no use of a setting was found")
	}
}
