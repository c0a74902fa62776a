package manual

import (
	"slices"
	"strings"
)

const (
	index    = "README" // is the page with the contents.
	symptoms = index + "#look-up-a-symptom"
)

// Symptom returns the rows of the table of symptoms that lead to a topic, and that a description mentions, as "my
// writes hang" does "hang". It returns "" if there is none.
func Symptom(description, topic string) string {
	stems := stemmer{}
	terms := stems.terms(description)
	lacks := func(term string) bool { return !slices.Contains(terms, term) }
	page, _ := Page(symptoms)
	return rowsOf(page, func(key, row string) bool {
		return !slices.ContainsFunc(stems.terms(key), lacks) && slices.Contains(linkedTopics(row), topic)
	})
}

// Entries returns the rows of tables whose first cell names something, such as a rule or a key, below the topic that
// has them. If within is not empty, only that page is searched. It returns "" if there is none.
func Entries(name, within string) string {
	var out strings.Builder
	names := func(key, _ string) bool { return strings.EqualFold(strings.Trim(key, " `"), name) }
	for _, p := range parts() {
		if p.page == index || p.isForDevelopers() || (within != "" && p.page != within) {
			continue
		}
		if rows := rowsOf(p.text, names); rows != "" {
			out.WriteString("From galeratop help " + p.topic() + ":\n\n" + rows)
		}
	}
	return out.String()
}

// rowsOf returns the rows of tables whose first cell lists a key that matches, each below its table's header.
func rowsOf(text string, matches func(key, row string) bool) string {
	var out strings.Builder
	for _, m := range block().FindAllStringSubmatch(text, -1) {
		rows := strings.SplitAfter(m[2], "\n")
		for _, row := range rows[min(2, len(rows)):] {
			first := cell().FindStringSubmatch(row)
			inRow := func(key string) bool { return matches(key, row) }
			if first != nil && slices.ContainsFunc(strings.Split(first[1], ","), inRow) {
				out.WriteString(rows[0] + rows[1] + row + "\n")
			}
		}
	}
	return out.String()
}
