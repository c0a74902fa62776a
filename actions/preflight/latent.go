package preflight

import (
	"github.com/galeratop/galeratop/internal/clue"
	"github.com/galeratop/galeratop/model"
)

// Latent returns what would fail the next start of a member that works now, or its next SST in either role. It needs
// only Options, Provider and Around, with the node itself as the one donor.
func Latent(f *Facts) (all []clue.Start) {
	const start = "would not rejoin after a restart: "
	self := &f.Around.Donors[0]
	for _, p := range model.Peers(f.Options.Value.Values["wsrep_cluster_address"], model.GroupPort) {
		if !self.IsPeer(p) || self.Status().ClusterSize.V == 1 {
			f.Peers = append(f.Peers, Peer{Address: p.String(), From: "wsrep_cluster_address"})
		}
	}
	c := newAnalysis(f)
	if v := badOptions(c); v != nil {
		return []clue.Start{{Text: start + v.Text, Do: v.Do}}
	}
	if c.option("wsrep_cluster_address") == "" || unclearOptions(c) != nil {
		return nil
	}
	for _, rule := range []func(*analysis) *Verdict{switchedOff, noProvider, badAddress, otherName} {
		if v := rule(c); v != nil && v.Kind != Unknown && all == nil {
			all = append(all, clue.Start{Text: start + v.Text, Do: v.Do})
		}
	}
	const forced = "innodb_force_recovery"
	if model.ParseNum(c.option(forced)).V > 0 && model.ParseNum(self.Setting(forced)).V == 0 {
		all = append(all, clue.Start{
			Text: "would restart with " + forced + " = " + c.option(forced),
			Do:   []string{"Take that setting out of its option files."},
		})
	}
	return append(all, c.latentInTransfer(self)...)
}

func (c *analysis) latentInTransfer(self *Donor) (all []clue.Start) {
	lacks := c.ownTransferLacks()
	if c.option("wsrep_sst_method") == "mariabackup" {
		lacks = append(lacks, accountLack(self))
	}
	for _, l := range lacks {
		if l.weight == fatal || l.weight == doubtful && l.reason == "sst-account" {
			all = append(all, clue.Start{Text: "would fail in an SST: " + l.text, Do: []string{l.do}})
		}
	}
	return all
}
