package manual

import "testing"

func TestAnAnchorChoosesASection(t *testing.T) {
	const hold = "## What is a `hold`?\n```sh\n# a comment\n```\n### More\ntext\n"
	const page = "# Title\n" + hold + "## Next\n"
	for anchor, want := range map[string]string{"what-is-a-hold": hold, "": page, "other": page} {
		if got := section(page, anchor); got != want {
			t.Errorf("#%s: %q", anchor, got)
		}
	}
}
