package config

import (
	"cmp"
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/internal/testkit/docpage"
	"github.com/galeratop/galeratop/internal/testkit/promise"
)

var update = flag.Bool("update", false, "write the list of keys in the manual anew")

func TestReferenceOfConfigurationKeys(t *testing.T) {
	spelling := strings.NewReplacer("*", "NAME", "[]", "")
	sections := map[string][]string{}
	for _, line := range promise.Fields[fileConfig]("", "toml") {
		path, _, _ := strings.Cut(line, " ")
		dot := strings.LastIndex(path, ".")
		if dot < 0 || strings.ContainsAny(path[dot:], "*[") {
			continue
		}
		section := spelling.Replace(strings.TrimPrefix(path[:dot], "."))
		sections[section] = append(sections[section], path[dot+1:])
	}
	text := docpage.Head("section", "keys")
	var rows strings.Builder
	for _, section := range slices.Sorted(maps.Keys(sections)) {
		rows.WriteString(docpage.Row(cmp.Or(section, "none"), docpage.Names(sections[section])))
	}
	docpage.Keep(t, "../../docs/reference/connecting.md", "configuration keys", text+rows.String(), *update)
}
