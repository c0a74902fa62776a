package config

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestAFleetParsesEachVersionOfTheFileOnce(t *testing.T) {
	w := newTestEnv(t)
	var fleet Fleet
	resolve := func(name string) *Target {
		target, err := fleet.Resolve(t.Context(), Flags{}, w.Env, name)
		if err != nil {
			t.Fatal(err)
		}
		return target
	}
	w.config("[clusters.a]\nuser = 'x'\n[clusters.b]\nuser = 'y'\n")
	equal(t, "document", resolve("a").doc, resolve("b").doc)
	w.config("[clusters.a]\nuser = 'x'\n[clusters.b]\nuser = 'z'\n")
	equal(t, "user after a change", resolve("b").User, "z")
}

func BenchmarkClusters(b *testing.B) {
	const section = "[clusters.c%d]\nseeds = ['db%[1]d']\nuser = 'mon'\n" +
		"[[clusters.c%[1]d.balancers]]\nkind = 'haproxy'\naddress = 'lb%[1]d:9999'\n"
	for _, n := range []int{30, 300} {
		var text []byte
		for i := range n {
			text = fmt.Appendf(text, section, i)
		}
		path := filepath.Join(b.TempDir(), "config.toml")
		if err := os.WriteFile(path, text, 0o600); err != nil {
			b.Fatal(err)
		}
		b.Run(fmt.Sprint("check/", n), func(b *testing.B) {
			for b.Loop() {
				if _, err := Check(Env{}, path); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(fmt.Sprint("fleet/", n), func(b *testing.B) {
			for b.Loop() {
				var fleet Fleet
				for i := range n {
					if _, err := fleet.Resolve(b.Context(), Flags{ConfigFile: path}, Env{}, fmt.Sprint("c", i)); err != nil {
						b.Fatal(err)
					}
				}
			}
		})
	}
}
