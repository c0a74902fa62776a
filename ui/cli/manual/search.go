package manual

import (
	"cmp"
	"math"
	"slices"
)

// Hit is a section, or a flag, key or column, that fits a search.
type Hit struct {
	Topic string // is what help takes to print the section. A key of config.toml has none.
	Item  string // names the flag, key or column. It is empty for a section.
	Line  string // describes the item.
}

// Search returns what fits some words, the best first. People ask in their own words and paste whole messages, so a
// hit need not have every word. Rare words count most, and most of all in a title or a task.
func Search(words string) (hits []Hit) {
	stems := stemmer{}
	all, rarity := candidates(stems)
	question := parseQuestion(words, stems, rarity)
	for _, c := range all {
		c.score = c.scoreFor(question, rarity)
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(b.score, a.score) })
	for _, c := range all {
		if c.score <= all[0].score/4 {
			break
		}
		// Several commands have the same flag, and several panes the same column.
		isSame := func(h Hit) bool { return h.Item != "" && h.Item == c.Item && h.Line == c.Line }
		if !slices.ContainsFunc(hits, isSame) {
			hits = append(hits, c.Hit)
		}
	}
	return hits
}

// candidate is a document during a search.
type candidate struct {
	Hit
	weight float64
	names  [][]string         // are the terms of its title, and of each of its tasks.
	counts map[string]float64 // says how often it has each term, weighted by the field as in BM25F.
	score  float64
}

// candidates returns all documents, and the inverse document frequency of each of their terms.
func candidates(stems stemmer) (all []*candidate, rarity map[string]float64) {
	rarity = map[string]float64{}
	var total float64
	for _, d := range documents() {
		c := newCandidate(d, stems)
		all = append(all, c)
		size := 1.0
		if d.Item != "" {
			size = 0.1 // Counted in full, the many one-line items would make every word look rare.
		}
		total += size
		for term := range c.counts {
			rarity[term] += size
		}
	}
	for term, having := range rarity {
		rarity[term] = math.Log(1+total/(having+1)) * importance(term)
	}
	return all, rarity
}

func newCandidate(d document, stems stemmer) *candidate {
	const inName, inContext, usualLength = 5, 1, 100 // the length is that of a body, in terms
	c := &candidate{Hit: d.Hit, weight: d.weight, counts: map[string]float64{}}
	count := func(terms []string, weight float64) {
		for _, term := range terms {
			c.counts[term] += weight
		}
	}
	for _, name := range d.names {
		terms := stems.terms(name)
		c.names = append(c.names, terms)
		count(terms, inName/math.Sqrt(float64(len(d.names)))) // many tasks must not make a section fit everything
	}
	count(stems.terms(d.context), inContext)
	body := stems.terms(d.body)
	count(body, 1/(1+float64(len(body))/usualLength))
	return c
}

// scoreFor adds to the candidate's BM25F the fit of its best name. Without that, "add a node" would fit a section that
// has "add an index" and "drain a node" just as well. A candidate loses for each word that it lacks.
func (c *candidate) scoreFor(question []word, rarity map[string]float64) float64 {
	const saturation, ofName = 2, 0.5 // saturation is BM25's k1
	var text, asked, found float64
	for _, w := range question {
		text += w.best(func(term string) float64 { return c.counts[term] / (c.counts[term] + saturation) })
		found += w.best(func(term string) float64 { return min(c.counts[term], 1) })
		asked += w.best(func(string) float64 { return 1 })
	}
	if found == 0 {
		return 0
	}
	var name float64
	for _, terms := range c.names {
		name = max(name, nameFit(terms, question, rarity))
	}
	return c.weight * (text + ofName*name) * math.Sqrt(found/asked)
}

// nameFit is the weight of the question's words in a name, times the share of the name that they cover.
func nameFit(name []string, question []word, rarity map[string]float64) float64 {
	var matched, whole float64
	for _, term := range name {
		whole += rarity[term]
	}
	covered := map[string]bool{} // each term of the name serves one word of the question
	for _, w := range question {
		best := ""
		for _, term := range name {
			if !covered[term] && w[term] > w[best] {
				best = term
			}
		}
		matched += w[best]
		covered[best] = true
	}
	if matched == 0 {
		return 0
	}
	var share float64
	for term := range covered {
		share += rarity[term] / whole
	}
	return matched * share
}

// word is one word of a question: its term and the synonyms, each with its weight.
type word map[string]float64

// best returns the highest weighted fit among the word's terms.
func (w word) best(fit func(term string) float64) (score float64) {
	for term, weight := range w {
		score = max(score, weight*fit(term))
	}
	return score
}

func parseQuestion(text string, stems stemmer, rarity map[string]float64) (question []word) {
	const ofSynonym = 0.7
	terms := stems.terms(impliedWords(text))
	for _, term := range slices.Compact(slices.Sorted(slices.Values(terms))) {
		w := word{term: rarity[term]}
		for _, other := range stems.synonyms(term) {
			// A synonym may be rarer than the word, but says no more about the question.
			w[other] = ofSynonym * min(rarity[other], cmp.Or(rarity[term], rarity[other]))
		}
		question = append(question, w)
	}
	return question
}
