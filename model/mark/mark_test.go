package mark

import (
	"slices"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

func TestSplitLeavesPlainTextAndTellsWhereThePartsAre(t *testing.T) {
	title, why, do := "größer: "+User("app")+Host("")+" runs "+Statement("DO 1"), "none", Message("denied")
	want := []model.Mark{
		{Kind: model.MarkUser, From: 10, To: 13},
		{Kind: model.MarkStatement, From: 19, To: 23},
		{Kind: model.MarkMessage, In: 2, To: 6},
	}
	marks := Split(&title, &why, &do)
	if title != "größer: app runs DO 1" || do != "denied" || !slices.Equal(marks, want) || !Fit(marks, &title, &why, &do) {
		t.Errorf("%q, %q, %+v", title, do, marks)
	}
	if own := Of(marks, 1); own == nil || len(own) > 0 || Of(nil, 1) != nil || Split(&why) == nil {
		t.Error("a text without parts cannot be told from one without marks")
	}
}

func TestAPartThatWasCutReachesToTheEnd(t *testing.T) {
	text := ("by " + User("payroll"))[:9]
	if marks := Split(&text); text != "by pay" || !slices.Equal(marks, []model.Mark{{Kind: model.MarkUser, From: 3, To: 6}}) {
		t.Errorf("%q, %+v", text, marks)
	}
}

func TestMarksOfAnotherTextDoNotFit(t *testing.T) {
	text := "0123456789"
	for _, marks := range [][]model.Mark{
		nil, {{To: 11}}, {{From: -1, To: 2}}, {{From: 3, To: 2}}, {{In: 1, To: 2}}, {{In: -1, To: 2}}, {{To: 5}, {From: 4, To: 6}},
	} {
		if Fit(marks, &text) {
			t.Errorf("%+v", marks)
		}
	}
}

func FuzzTextCannotEndOrForgeAMark(f *testing.F) {
	for _, text := range []string{"a\uFDD0b", User("a") + "b", "a\xef\xb7\uFDD0\x90b", "\x90\xef\xb7"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if own := model.Printable(text, 0); Plain(own) != own {
			t.Errorf("a server can send %q", own)
		}
		draft := "<" + Message("x"+text) + ">"
		marks := Split(&draft)
		if !slices.Equal(marks, []model.Mark{{Kind: model.MarkMessage, From: 1, To: len(draft) - 1}}) || strings.ContainsFunc(draft, isSign) {
			t.Errorf("%q, %+v", draft, marks)
		}
	})
}
