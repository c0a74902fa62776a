package kill

import (
	"strconv"
	"testing"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/threads"
)

func TestTheCommonestOtherStatementLeadsAfterManyRareOnes(t *testing.T) {
	const common = "update orders set paid = ?"
	var v Survey
	see := func(form string) {
		v.noteOther(&thread{Thread: threads.Thread{Process: &model.Process{}}, form: form})
	}
	for i := range 1000 {
		see("select * from t" + strconv.Itoa(i))
		if i > 200 && i%5 == 0 {
			see(common)
		}
	}
	if got := v.Others()[0]; got != common {
		t.Errorf("got %q first, want %q", got, common)
	}
}
