package manual

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kljensen/snowball/english"
)

// Hit is a section, or a flag, key or column, that fits a search.
type Hit struct {
	Topic string // is what help takes to print the section. A key of config.toml has none.
	Item  string // names the flag, key or column. It is empty for a section.
	Line  string // is the description of an item, or the line of a section that fits best.
}

// Search returns what fits some words, the best first. People ask in their own words and paste whole messages, so a
// hit need not have every word. Rare words count most.
func Search(words string) (hits []Hit) {
	stems := stemmer{}
	indexed := documents()
	all := make([]*candidate, 0, len(indexed))
	for _, d := range indexed {
		all = append(all, newCandidate(d, stems))
	}
	phrase := stems.terms(words)
	var asked float64
	for _, term := range slices.Compact(slices.Sorted(strings.FieldsSeq(phrase))) {
		weights := weightsOf(all, term, stems.synonyms(term))
		asked += weights[" "+term+" "]
		for _, c := range all {
			c.add(weights)
		}
	}
	for _, c := range all {
		c.finish(phrase, asked)
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(b.score, a.score) })
	for _, c := range all {
		if c.score <= all[0].score/3 {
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

// candidate is a document during a search. Its own texts are terms.
type candidate struct {
	document
	heading, body, named string
	lineTerms            []string
	lineScores           []float64
	score                float64
	matched              float64 // is the weight of the question's words that it has.
}

func newCandidate(d document, stems stemmer) *candidate {
	c := &candidate{document: d, heading: stems.terms(d.title), named: stems.terms(d.aliases)}
	for _, line := range d.lines {
		c.lineTerms = append(c.lineTerms, stems.terms(line))
	}
	c.body = strings.Join(c.lineTerms, "")
	c.lineScores = make([]float64, len(d.lines))
	return c
}

// fit says how much a candidate is about a term, much as Okapi BM25 does.
func (c *candidate) fit(term string) float64 {
	const usualLength, ofHeading, ofAlias = 800, 1, 0.5 // the length is that of a body, in bytes
	times := float64(strings.Count(c.body, term))
	fit := times / (times + 0.5 + float64(len(c.body))/usualLength)
	if strings.Contains(c.heading, term) {
		fit += ofHeading
	}
	if strings.Contains(c.named, term) {
		fit += ofAlias
	}
	return fit
}

// weightsOf returns how much a term and its synonyms count. A word such as "more" counts little, however rare it is.
func weightsOf(all []*candidate, term string, synonyms []string) map[string]float64 {
	const ofSynonym, ofStopWord = 0.8, 0.5
	own := rarity(all, " "+term+" ")
	if english.IsStopWord(term) {
		own *= ofStopWord
	}
	weights := map[string]float64{" " + term + " ": own}
	for _, other := range synonyms {
		weights[other] = ofSynonym * min(rarity(all, other), own)
	}
	return weights
}

// add scores one word of the question. The candidate and each of its lines count the word or its best synonym.
func (c *candidate) add(weights map[string]float64) {
	c.score += best(weights, c.fit)
	c.matched += best(weights, func(term string) float64 { return math.Ceil(min(c.fit(term), 1)) })
	for i, line := range c.lineTerms {
		c.lineScores[i] += best(weights, func(term string) float64 { return min(float64(strings.Count(line, term)), 1) })
	}
}

func best(weights map[string]float64, fit func(term string) float64) (score float64) {
	for term, weight := range weights {
		score = max(score, weight*fit(term))
	}
	return score
}

func rarity(all []*candidate, term string) float64 {
	having := 1.0
	for _, c := range all {
		if c.fit(term) > 0 {
			having++
		}
	}
	return math.Log(1 + float64(len(all))/having)
}

// finish chooses the line to show. It prefers a candidate that has most of what was asked, words that stand in one line
// or in their order, and a guide to the reference.
func (c *candidate) finish(phrase string, asked float64) {
	const ofLine, ofVerbatim, ofGuide = 0.5, 1.5, 1.3
	if len(c.lines) > 0 {
		most := slices.Max(c.lineScores)
		c.Line = c.lines[slices.Index(c.lineScores, most)]
		c.score += ofLine * most
	}
	c.score *= math.Sqrt(c.matched / max(asked, 1))
	if strings.Contains(c.heading, phrase) || strings.Contains(c.body, phrase) {
		c.score *= ofVerbatim
	}
	if !c.isReference {
		c.score *= ofGuide
	}
}
