package config

import (
	"fmt"
	"slices"

	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
)

// checkManager validates the key manager of a cluster.
func (d *document) checkManager(name string, c *clusterConfig) error {
	if c.Manager == nil || slices.Contains(model.ManagerKinds, model.ManagerKind(*c.Manager)) {
		return nil
	}
	var valid []string
	for _, kind := range model.ManagerKinds {
		valid = append(valid, string(kind))
	}
	return &Error{
		Where: d.where("clusters", name, "manager"),
		What:  fmt.Sprintf("%q is not a manager", *c.Manager), Hint: humanize.Hint(*c.Manager, valid),
	}
}
