package manual

import (
	"regexp"
	"slices"
	"strings"

	"github.com/galeratop/galeratop/internal/terminal/sample"
)

// Option is a flag, or a key of config.toml.
type Option struct{ Name, About string }

// Options returns the few flags and keys whose name and description have all the words.
func Options(words string) []Option {
	const most = 4
	wanted := strings.Fields(termsOf(words))
	var found []Option
	for _, o := range append(flags(), keys()...) {
		terms := termsOf(o.Name + " " + o.About)
		lacks := func(term string) bool { return !strings.Contains(terms, " "+term+" ") }
		known := func(other Option) bool { return other.Name == o.Name }
		if len(wanted) > 0 && !slices.ContainsFunc(wanted, lacks) && !slices.ContainsFunc(found, known) {
			found = append(found, o)
		}
	}
	// The shortest description is most about the words.
	slices.SortStableFunc(found, func(a, b Option) int { return len(a.About) - len(b.About) })
	return found[:min(len(found), most)]
}

func flags() (all []Option) {
	page, _ := Page("reference/flags")
	for _, row := range regexp.MustCompile("(?m)^\\| `(-[^`]+)`[^|]*\\| (.+?) \\|").FindAllStringSubmatch(page, -1) {
		all = append(all, Option{row[1], strings.ReplaceAll(row[2], "`", "")})
	}
	return all
}

// keys takes the comment above a key, or above its group of keys, as its description.
func keys() (all []Option) {
	key := regexp.MustCompile(`^#?(\w+) = `)
	about, used := "", false
	for line := range strings.Lines(sample.File) {
		if comment, is := strings.CutPrefix(line, "# "); is {
			if used {
				about, used = "", false
			}
			about = strings.TrimSpace(about + " " + comment)
		} else if m := key.FindStringSubmatch(line); m != nil {
			all, used = append(all, Option{m[1] + " in config.toml", about}), true
		} else {
			used = true
		}
	}
	return all
}
