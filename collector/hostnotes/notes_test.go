package hostnotes

import "testing"

func FuzzANoteIsReadWhateverPrecedesIt(f *testing.F) {
	line := Note{GivenUp: &GivenUp{History: "cea62517"}}.Line()
	for _, before := range []string{"", line, line[:20], `{"v":2}`, "\x00\x00"} {
		f.Add(before)
	}
	f.Fuzz(func(t *testing.T, before string) {
		all := Parse(before + line)
		if len(all) != len(Parse(before))+1 || all[len(all)-1].Line() != line {
			t.Errorf("%+v", all)
		}
	})
}
