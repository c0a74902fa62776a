package operations

import (
	"cmp"
	"context"
	"path"

	"github.com/galeratop/galeratop/collector/host"
	"github.com/galeratop/galeratop/collector/host/transport"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model/settings"
)

// KeptSuffix ends the name of the option file as it was before the last change. No server reads such a file.
const KeptSuffix = ".old"

// InstallOwnFile gives galeratop's option file a new text, and keeps the one that was read. At any moment, also after
// a loss of power, the server finds one of the two whole. It returns the commands that were started.
func InstallOwnFile(
	ctx context.Context, w transport.Transport, name string, own *host.OwnFile, text settings.Own,
) (ran []string, _ error) {
	next, kept := own.Path+".new", own.Path+KeptSuffix
	for _, c := range []transport.Command{
		{Argv: []string{"tee", kept}, Input: cmp.Or(string(own.Text), string(settings.NoValues))},
		{Argv: []string{"tee", next}, Input: string(text)},
		{Argv: []string{"chmod", "644", next}}, // the server reads it as its own user
		{Argv: []string{"sync", next, kept}},
		{Argv: []string{"mv", "-T", next, own.Path}},
		{Argv: []string{"sync", path.Dir(own.Path)}},
	} {
		out, err := w.Run(ctx, name, c)
		ran = append(ran, quote.ShellLine(c.Argv))
		if err != nil {
			return ran, err
		}
		if string(out.Stdout) != c.Input {
			return ran, transport.ErrNoInput
		}
	}
	return ran, nil
}
