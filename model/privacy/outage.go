package privacy

import (
	"slices"

	"github.com/galeratop/galeratop/model"
)

func (r *Redactor) outages(all []model.Outage) []model.Outage {
	out := slices.Clone(all)
	for i := range out {
		o := &out[i]
		o.Line, o.Unread = r.LogLine(o.Line), slices.Clone(o.Unread)
		for j := range o.Unread {
			o.Unread[j] = r.Error(o.Unread[j])
		}
	}
	return out
}

func (r *Redactor) flaws(all []model.Flaw) []model.Flaw {
	out := slices.Clone(all)
	for i := range out {
		if f := &out[i]; f.Kind == model.FlawDamaged {
			f.Proof = r.LogLine(f.Proof)
		}
	}
	return out
}

// searchOwnWords redacts the texts of an unmarked snapshot that quote nobody in a marked one. s.Outages is a copy already.
func (r *Redactor) searchOwnWords(s *model.Snapshot) {
	s.Partings, s.FullDisks = slices.Clone(s.Partings), slices.Clone(s.FullDisks)
	for i := range s.Partings {
		proof := slices.Clone(s.Partings[i].Proof)
		for j := range proof {
			proof[j].Value = r.unmarked(proof[j].Value)
		}
		s.Partings[i].Proof = proof
	}
	s.PeerLinks = slices.Clone(s.PeerLinks)
	for i := range s.PeerLinks {
		evidence := slices.Clone(s.PeerLinks[i].Evidence)
		for j := range evidence {
			evidence[j].Value = r.unmarked(evidence[j].Value)
		}
		s.PeerLinks[i].Evidence = evidence
	}
	for i := range s.Outages {
		o := &s.Outages[i]
		o.Difference = r.unmarked(o.Difference)
		for _, text := range []*string{&o.Node, (*string)(&o.State), &o.Cause, &o.Meaning, &o.Cure, &o.Witness, &o.Donor, &o.File} {
			*text = r.unmarked(*text)
		}
	}
	for i := range s.FullDisks {
		s.FullDisks[i].Node = r.unmarked(s.FullDisks[i].Node)
	}
}
