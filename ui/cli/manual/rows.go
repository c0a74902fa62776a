package manual

import (
	"slices"
	"strings"
)

// index is the page with the contents and the table of symptoms.
const index = "README"

// Symptom returns the rows of the table of symptoms that a description mentions, as "my writes hang" does "hang". It
// returns "" if there is none.
func Symptom(description string) string {
	stems := stemmer{}
	terms := stems.terms(description)
	lacks := func(term string) bool { return !strings.Contains(terms, " "+term+" ") }
	mentioned := func(key string) bool { return !slices.ContainsFunc(strings.Fields(stems.terms(key)), lacks) }
	page, _ := Page(index + "#look-up-a-symptom")
	return rowsOf(page, mentioned)
}

// Entries returns the rows of tables whose first cell names something, such as a rule or a key, below the topic that
// has them. If within is not empty, only that page is searched. It returns "" if there is none.
func Entries(name, within string) string {
	var out strings.Builder
	names := func(key string) bool { return strings.EqualFold(strings.Trim(key, " `"), name) }
	for _, p := range parts() {
		if p.page == index || within != "" && p.page != within {
			continue
		}
		if rows := rowsOf(p.text, names); rows != "" {
			out.WriteString("From galeratop help " + p.topic() + ":\n\n" + rows)
		}
	}
	return out.String()
}

// rowsOf returns the rows of tables whose first cell lists a key that matches, each below its table's header.
func rowsOf(text string, matches func(key string) bool) string {
	var out strings.Builder
	for _, m := range block().FindAllStringSubmatch(text, -1) {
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
