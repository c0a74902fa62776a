package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/galeratop/galeratop/internal/demo"
)

// fleet measures two sizes, to show how the cost grows. The clusters are simulated in this process.
func fleet(ctx context.Context, b *bench) error {
	path := filepath.Join(filepath.Dir(b.binary), "fleet.toml")
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var config []byte
	for n := 1; n <= 50; n++ {
		sim, err := demo.Start(ctx, demo.Options{Seed: uint64(n)})
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { _ = sim.Close() })
		config = fmt.Appendf(config, "[clusters.c%d]\nseeds = [%q]\nuser = %q\npassword = %q\n",
			n, sim.Addresses()[0], sim.User(), sim.Password())
		if n != 5 && n != 50 {
			continue
		}
		if err := os.WriteFile(path, config, 0o600); err != nil {
			return err
		}
		if err := b.fleetOf(ctx, n, path); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) fleetOf(ctx context.Context, n int, config string) error {
	begin, label := time.Now(), fmt.Sprintf("%d clusters: ", n)
	if out, err := exec.CommandContext(ctx, b.binary, "check", "--all", "--no-defaults", "--config", config).CombinedOutput(); err != nil {
		return fmt.Errorf("check --all: %w: %.500s", err, out)
	}
	row(label+"check --all", time.Since(begin).Seconds(), 5, "s")
	u, err := b.consoles(ctx, "Synced", "fleet", "--no-defaults", "--config", config)
	if err != nil {
		return err
	}
	compared(label+"CPU of the list, of a core", u.cpuPercent, 5, "%")
	compared(label+"private memory", u.privateMB, 150, "MB")
	return nil
}
