package preflight

import (
	"maps"
	"slices"

	"github.com/galeratop/galeratop/collector/preflight/trial"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lazy"
	"github.com/galeratop/galeratop/model"
)

const noRejoin = "would not rejoin after a restart: "

// Latent returns what would fail the next start of a member that works now, or its next SST in either role. It needs
// only Options, Provider and Around, with the node itself as the one donor.
func Latent(f *Facts) (all []model.StartFault) {
	self := &f.Around.Donors[0]
	for _, p := range model.Peers(f.Options.Value.Values["wsrep_cluster_address"], model.GroupPort) {
		if !self.IsPeer(p) || self.Status().ClusterSize.V == 1 {
			f.Peers = append(f.Peers, Peer{Address: p.String(), From: "wsrep_cluster_address"})
		}
	}
	c := newAnalysis(f)
	if v := badOptions(c); v != nil {
		return []model.StartFault{{Text: noRejoin + v.Text, Do: v.Do}}
	}
	if c.option("wsrep_cluster_address") == "" || unclearOptions(c) != nil {
		return nil
	}
	for _, rule := range []func(*analysis) *Verdict{switchedOff, noProvider, badAddress, otherName} {
		if v := rule(c); v != nil && v.Kind != Unknown && all == nil {
			all = append(all, model.StartFault{Text: noRejoin + v.Text, Do: v.Do})
		}
	}
	for _, f := range slices.Concat(c.malformedProviderOptions(), c.misspelledOptions(self), c.missingScript()) {
		all = append(all, model.StartFault{Text: noRejoin + f.Text, Do: []string{f.Cure}})
	}
	const forced = "innodb_force_recovery"
	if model.ParseNum(c.option(forced)).V > 0 && model.ParseNum(self.Setting(forced)).V == 0 {
		all = append(all, model.StartFault{
			Text: "would restart with " + forced + " = " + c.option(forced),
			Do:   []string{"Take that setting out of its option files."},
		})
	}
	return append(all, c.latentInTransfer(self)...)
}

func (c *analysis) latentInTransfer(self *Donor) (all []model.StartFault) {
	lacks := c.ownTransferLacks()
	if c.option("wsrep_sst_method") == "mariabackup" {
		lacks = append(lacks, accountLack(self).forSST())
	}
	for _, l := range lacks {
		switch {
		case l.weight == fatal && !l.sstOnly:
			all = append(all, model.StartFault{Text: noRejoin + l.text, Do: []string{l.do}})
		case l.weight == fatal, l.weight == doubtful && l.reason == "sst-account":
			all = append(all, model.StartFault{Text: "would fail in an SST: " + l.text, Do: []string{l.do}})
		}
	}
	return all
}

// listedOptions are the groups of which a running provider shows all options, also those that are not set.
var listedOptions = lazy.Regexp(`^(cert|gcache|gcs|repl)\.`)

// misspelledOptions asks the running provider for the names, since no server may be started to try them.
func (c *analysis) misspelledOptions(self *Donor) (faults []trial.Fault) {
	known := slices.Sorted(maps.Keys(model.ProviderOptions(self.Setting("wsrep_provider_options"))))
	options, _ := trial.Parse(c.option("wsrep_provider_options"))
	for _, o := range options {
		if meant := humanize.Nearest(o.Name, known); meant != o.Name && listedOptions().MatchString(meant) {
			faults = append(faults, trial.Fault{
				Text: "its Galera library has no option " + model.Printable(o.Name, 60),
				Cure: "Correct wsrep_provider_options: did you mean " + meant + "?",
			})
		}
	}
	return faults
}

// missingScript is for the methods that ownTransferLacks does not know.
func (c *analysis) missingScript() []trial.Fault {
	method, own := c.option("wsrep_sst_method"), &c.Around.Transfer
	if scripted(method) || slices.Contains([]string{"", "skip", "mysqldump", "ist_only"}, method) {
		return nil
	}
	if !own.Known() || !own.Value.Programs.Known() || slices.Contains(own.Value.Programs.Value, "wsrep_sst_"+method) {
		return nil
	}
	text := "there is no script wsrep_sst_" + model.Printable(method, 60)
	return []trial.Fault{{Text: text, Cure: "Correct wsrep_sst_method, or install that script."}}
}
