package operations

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/model/settings"
)

// replaceFile takes a file, the sums of its old and its new text, and where to keep it. It is one command, so that a
// lost connection leaves the old file or the new one. An empty text removes the file.
const replaceFile = `set -e; new=$1.galeratop-new; trap 'rm -f "$new"' EXIT; rm -f "$new"; ` +
	`sum() { cat "$1" 2>/dev/null | sha256sum | cut -c-64; }; ` +
	`if [ -e "$1" ]; then cp -a "$1" "$new"; else install -m 644 /dev/null "$new"; fi; ` +
	`tee "$new" >/dev/null; sync "$new"; ` +
	`[ "$(sum "$new")" = "$3" ] || exit 4; [ "$(sum "$1")" = "$2" ] || exit 3; ` +
	`if [ -n "$4" ]; then rm -f "$4"; [ ! -e "$1" ] || { cp -a "$1" "$4"; sync "$4"; }; fi; ` +
	`if [ -s "$new" ]; then mv -f "$new" "$1"; else rm "$1"; fi; sync "${1%/*}"`

// The exit codes of replaceFile.
const (
	exitChanged = 3
	exitCut     = 4
)

// ReplaceOptionFile gives a file its new text, if it still has the old one. Its owner and mode stay. The old file is
// copied to kept, unless that is "".
func ReplaceOptionFile(ctx context.Context, w transport.Transport, name string, r settings.Rewrite, kept string) error {
	sum := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	_, err := w.Run(ctx, name, transport.Command{Input: r.New, Argv: []string{
		host.LockProgram, "-w", "5", path.Dir(r.File), "sh", "-c", replaceFile, "sh", r.File, sum(r.Old), sum(r.New), kept,
	}})
	failure, isKnown := errors.AsType[*transport.Error](err)
	switch {
	case !isKnown:
		return err
	case failure.Exit == exitChanged:
		return fmt.Errorf("%s %w", r.File, host.ErrFileChanged)
	case failure.Exit == exitCut:
		return transport.ErrNoInput
	}
	failure.Command = "replace " + r.File // the script would fill the message
	return failure
}
