package transport

import (
	"os"
	"path/filepath"
	"testing"
)

func TestArgumentsPassAWrapperUnchangedOrAreRefused(t *testing.T) {
	const text = `%U:%G  %a; echo '$HOME'`
	for script, works := range map[string]bool{`exec "$@"`: true, `exec sh -c "$*"`: true, `exec $*`: false} {
		file := filepath.Join(t.TempDir(), "onhost")
		if err := os.WriteFile(file, []byte("shift\n"+script+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		w := Transport{Prefix: []string{"/bin/sh", file, hostMark}}
		out, err := w.Run(t.Context(), "db1", Reading("printf", "%s", text))
		if works && (err != nil || string(out.Stdout) != text) || !works && KindOf(err) != BadName {
			t.Errorf("%s: %+v, %v", script, out, err)
		}
	}
}
