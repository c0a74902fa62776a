package gtid

import "testing"

func FuzzWhatIsPrintedReadsTheSame(f *testing.F) {
	const uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	f.Add("0-1-100,7-2-5", "0-1-90")
	f.Add(uuid+":1-5:7:9-12", uuid+":3-10")
	f.Fuzz(func(t *testing.T, a, b string) {
		if text := Parse(a).String(); Parse(text).String() != text {
			t.Errorf("the position %q changes", text)
		}
		set, _ := ParseSet(a)
		other, _ := ParseSet(b)
		rest := set.Without(other)
		if rest.Without(set).String() != "" || rest.Without(other).String() != rest.String() {
			t.Errorf("%q without %q is %q", set, other, rest)
		}
	})
}
