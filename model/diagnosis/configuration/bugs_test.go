package configuration

import (
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestFactsAboutVersionsAreInOrder(t *testing.T) {
	for _, b := range bugs {
		seen := map[model.Release]bool{}
		for _, r := range b.fixed {
			if seen[Series(r)] || strings.HasPrefix(b.ticket, "PXC") != (b.flavour == model.FlavourPXC) && !strings.HasPrefix(b.ticket, "CVE") {
				t.Errorf("%s: %s", b.ticket, r)
			}
			seen[Series(r)] = true
		}
	}
}
