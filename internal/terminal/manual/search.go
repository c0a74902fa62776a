package manual

import (
	"slices"
	"strings"
	"unicode"
)

// part is the text between two headings.
type part struct{ page, anchor, text string }

func (p part) topic() string { return p.page + "#" + p.anchor }

func parts() (all []part) {
	for _, name := range Pages() {
		page, _ := Page(name)
		for line, h := range outline(page) {
			if h.depth > 0 {
				all = append(all, part{page: name, anchor: h.anchor})
			} else if len(all) > 0 {
				all[len(all)-1].text += line
			}
		}
	}
	return all
}

// Sections returns the topics that have some words, the best first, such as "slow#one-node-is-slow" for "one node".
func Sections(words string) (topics []string) {
	wanted := wordsOf(words)
	if strings.TrimSpace(wanted) == "" {
		return nil
	}
	scores := map[string]int{}
	for _, p := range parts() {
		if score := p.score(wanted); score > 0 {
			topics, scores[p.topic()] = append(topics, p.topic()), score
		}
	}
	slices.SortStableFunc(topics, func(a, b string) int { return scores[b] - scores[a] })
	return topics
}

// wordsOf puts one space before each word, so that a search finds only their beginnings.
func wordsOf(text string) string {
	between := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(text), between), " ")
}

func hasWords(text, words string) bool {
	text = wordsOf(text)
	lacks := func(word string) bool { return !strings.Contains(text, " "+word) }
	return !slices.ContainsFunc(strings.Fields(wordsOf(words)), lacks)
}

// score is highest for a heading, then for the words in their order, and then for a line that has them all.
func (p part) score(wanted string) int {
	hasAll := func(text string) bool { return hasWords(text, wanted) }
	switch {
	case hasAll(p.anchor):
		return 3
	case strings.HasPrefix(p.page, "dev/"), !strings.Contains(strings.ToLower(p.text), strings.Fields(wanted)[0]):
		return 0
	case strings.Contains(wordsOf(p.text), wanted):
		return 2
	case slices.ContainsFunc(strings.Split(p.text, "\n"), hasAll):
		return 1
	}
	return 0
}

// Entry returns the rows of all tables whose first cell names something, such as a rule or an error, and where to read
// on. It returns "" if there is none.
func Entry(name string) string {
	const most = 4
	var out strings.Builder
	names := func(key string) bool { return strings.EqualFold(strings.Trim(key, " `"), name) }
	for _, p := range parts() {
		if strings.HasPrefix(p.page, "dev/") || !strings.Contains(strings.ToLower(p.text), strings.ToLower(name)) {
			continue
		}
		out.WriteString(p.rows(names))
	}
	topics := Sections(name)
	if out.Len() == 0 || topics == nil {
		return ""
	}
	return out.String() + "More: galeratop help " + strings.Join(topics[:min(len(topics), most)], ", or ") + "\n"
}

// Symptom returns the rows of the table of symptoms that a description mentions, as "my writes hang" does "hang". It
// returns "" if there is none.
func Symptom(description string) string {
	for _, p := range parts() {
		if p.anchor == "look-up-a-symptom" {
			return p.rows(func(key string) bool { return hasWords(description, key) })
		}
	}
	return ""
}

// rows returns the rows of tables whose first cell lists a key that matches, each below its table's header.
func (p part) rows(matches func(key string) bool) string {
	var out strings.Builder
	for _, m := range block().FindAllStringSubmatch(p.text, -1) {
		rows := strings.SplitAfter(m[2], "\n")
		for _, row := range rows[min(2, len(rows)):] {
			first := cell().FindStringSubmatch(row)
			if first != nil && slices.ContainsFunc(strings.Split(first[1], ","), matches) {
				out.WriteString(rows[0] + rows[1] + row + "\n")
			}
		}
	}
	return out.String()
}
