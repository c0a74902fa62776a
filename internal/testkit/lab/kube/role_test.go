package kube

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestTheLabGrantsExactlyTheRoleOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/managed.md")
	if err != nil {
		t.Fatal(err)
	}
	var rules strings.Builder
	for _, r := range Rights() {
		const rule = "- {apiGroups: [%q], resources: [%s], verbs: [%s]}\n"
		fmt.Fprintf(&rules, rule, r.Group, strings.Join(r.Resources, ", "), strings.Join(r.Verbs, ", "))
	}
	if !strings.Contains(string(page), "rules:\n"+rules.String()+"```") {
		t.Errorf("the manual does not have:\n%s", &rules)
	}
}
