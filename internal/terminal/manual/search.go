package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"unicode"
)

// part is the text between two headings.
type part struct{ page, anchor, text string }

func (p part) topic() string { return p.page + "#" + p.anchor }

// parts returns those that are written for users.
func parts() (all []part) {
	for _, name := range Pages() {
		if strings.HasPrefix(name, "dev/") {
			continue
		}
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

// Search returns the topics that fit some words, the best first, such as "slow#one-node-is-slow" for "slow node".
// People paste whole messages, so a section need not have every word. Rare words count most. verbatim are those of the
// topics that have all the words in their order.
func Search(words string) (topics, verbatim []string) {
	phrase := termsOf(words)
	var all []candidate
	for _, p := range parts() {
		if p.page == index {
			continue
		}
		c := candidate{part: p, heading: termsOf(p.anchor), body: termsOf(p.text)}
		c.verbatim = c.has(phrase)
		all = append(all, c)
	}
	for _, term := range slices.Compact(slices.Sorted(strings.FieldsSeq(phrase))) {
		weigh(all, " "+term+" ")
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.rank(), a.rank()) })
	for _, c := range all {
		if c.rank() <= all[0].rank()/3 {
			break
		}
		topics = append(topics, c.topic())
		if c.verbatim {
			verbatim = append(verbatim, c.topic())
		}
	}
	return topics, verbatim
}

// candidate is a part during a search.
type candidate struct {
	part
	heading, body string // as terms
	score         float64
	verbatim      bool
}

func (c *candidate) has(terms string) bool {
	return strings.Contains(c.heading, terms) || strings.Contains(c.body, terms)
}

// weigh scores one term much as Okapi BM25 does.
func weigh(all []candidate, term string) {
	const usualLength = 800 // of a body, in bytes
	var having []*candidate
	for i := range all {
		if all[i].has(term) {
			having = append(having, &all[i])
		}
	}
	weight := math.Log(1 + float64(len(all))/float64(len(having)))
	for _, c := range having {
		times := float64(strings.Count(c.body, term))
		c.score += weight * times / (times + 0.5 + float64(len(c.body))/usualLength)
		if strings.Contains(c.heading, term) {
			c.score += weight
		}
	}
}

// rank prefers the words in their order, and a guide to the reference.
func (c *candidate) rank() float64 {
	rank := c.score
	if c.verbatim {
		rank *= 2
	}
	if !strings.HasPrefix(c.page, "reference/") {
		rank *= 1.5
	}
	return rank
}

// fillers say nothing of a subject, although the manual uses some of them rarely.
const fillers = " a an and are at be can do does how i in is it me my of on or our s t the to we what when why with "

// termsOf returns the stems of a text's words, each between spaces.
func termsOf(text string) string {
	between := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	var terms strings.Builder
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), between) {
		if !strings.Contains(fillers, " "+word+" ") {
			terms.WriteString(" " + stem(word))
		}
	}
	return terms.String() + " "
}

// stem makes "writes", "write" and "writing" the same.
func stem(word string) string {
	const shortest = 3
	for _, ending := range []string{"s", "ing", "ed", "ly", "e"} {
		if len(word) >= shortest+len(ending) {
			word = strings.TrimSuffix(word, ending)
		}
	}
	return word
}
