package db

import (
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestAColleagueIsKnownByEachStatusStatement(t *testing.T) {
	for _, s := range []*Statement{Status, usageStatus, wideStatus, calmStatus} {
		p := &model.Process{ID: 5, User: "bob", Command: "Execute", Query: s.Forms[0].SQL[:100]}
		if !threads.OfConsole(p, &model.Sample{}) {
			t.Error(p.Query)
		}
	}
}
