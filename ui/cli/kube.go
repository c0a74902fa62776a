package cli

import (
	"context"

	"github.com/galeratop/galeratop/collector/kube"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/ui/config"
)

// openKube finds the target's pods, if it is in Kubernetes. The forwards last until the command ends.
func (res *resolver) openKube(ctx context.Context, t *config.Target) error {
	if t.Kube == nil {
		return nil
	}
	warned := len(t.Warnings)
	stop, err := t.OpenKube(ctx)
	switch {
	case kube.KindOf(err) == kube.Misconfigured:
		return usage("%w", err)
	case err != nil:
		return noAnswer("%w", err)
	}
	res.cleanups = append(res.cleanups, stop)
	for _, w := range append(t.Warnings[warned:], t.Pods().Notes...) {
		res.std.warn("warning: " + model.Printable(w, 500))
	}
	return nil
}
