package rule

import (
	"slices"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/mark"
)

func TestCallersGetPlainTextUnlessTheyAskForDrafts(t *testing.T) {
	shared := []model.Finding{{Title: "by " + mark.User("app")}}
	find := Table([]Rule{{Find: func(*View) []model.Finding { return shared }}})[0].Find
	plain := find(&View{})[0]
	if plain.Title != "by app" || !slices.Equal(plain.Marks, []model.Mark{{Kind: model.MarkUser, From: 3, To: 6}}) {
		t.Errorf("%+v", plain)
	}
	if draft := find(&View{Drafts: true})[0]; draft.Title != "by "+mark.User("app") {
		t.Errorf("%+v", draft)
	}
}
