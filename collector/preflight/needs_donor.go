package preflight

import (
	"slices"
	"strings"

	"github.com/galeratop/galeratop/collector/db"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/galera"
)

// donorLacks checks the member that would serve. Galera's choice can change by the time of the start, so a lack is
// fatal only if every candidate has it.
func (c *analysis) donorLacks() []lack {
	if len(c.Around.Donors) == 0 {
		return []lack{notChecked("what its donor needs for a state transfer", "no Synced member answers over SQL")}
	}
	j, _ := c.joiner()
	forecast := galera.ForecastJoin(c.Snapshot, j, galera.GroupRate(c.Snapshot))
	first := max(0, slices.IndexFunc(c.Around.Donors, func(d Donor) bool { return d.ID == forecast.Donor }))
	each := make([][]lack, len(c.Around.Donors))
	for i := range each {
		each[i] = c.lacksOf(&c.Around.Donors[i])
	}
	out, name := slices.Clone(each[first]), c.Around.Donors[first].OwnName()
	chosen := name == strings.TrimSpace(j.Donors) && c.isUnambiguous(name)
	for i, l := range out {
		spared := slices.IndexFunc(each, func(all []lack) bool {
			return !slices.ContainsFunc(all, func(other lack) bool { return other.weight == fatal })
		})
		if l.weight == fatal && spared >= 0 && !chosen {
			out[i].weight, out[i].text = doubtful, l.text+", and that may become its donor"
			out[i].do += c.suggestDonor(c.Around.Donors[spared].OwnName())
		}
	}
	for i, all := range each {
		for _, l := range all {
			if i != first && l.weight == fatal && !chosen && !slices.ContainsFunc(out, func(o lack) bool { return o.reason == l.reason }) {
				if l.reason == "donor-disk-full" && forecast.Kind != galera.ProspectSST {
					// The choice for an IST depends on the gcaches of that moment.
					l.weight, l.text = doubtful, l.text+", and that may become its donor"
				} else {
					l.weight = unchecked
					l.text = "whether " + c.Around.Donors[i].Name + " becomes its donor after all: " + l.text
				}
				out = append(out, l)
			}
		}
	}
	return out
}

// isUnambiguous reports whether a name in wsrep_sst_donor can mean only one node. Galera matches it as a prefix.
func (c *analysis) isUnambiguous(name string) bool {
	matches := func(n *model.Node) bool { return strings.HasPrefix(n.OwnName(), name) }
	return len(model.NodesWhere(c.Snapshot.Nodes, matches)) <= 1
}

func (c *analysis) suggestDonor(name string) string {
	if !c.isUnambiguous(name) {
		return ""
	}
	return " Or name another in wsrep_sst_donor, such as " + name + "."
}

func (c *analysis) lacksOf(d *Donor) []lack {
	method := c.option("wsrep_sst_method")
	out := diskLacks(d)
	if !scripted(method) {
		return out
	}
	out = append(out, c.versionLacks(d)...)
	if !d.Transfer.Known() {
		return append(out, notChecked("the programs, [sst] options and SST account of "+d.Name, d.Transfer.Unknown))
	}
	theirs, own := &d.Transfer.Value, &c.Around.Transfer
	out = append(out, c.ofScript(programLacks(d.Name, theirs, c.programs(theirs, "compressor")))...)
	out = append(out, c.encryptionLacks(c.endOf(d))...)
	if own.Known() && usesRsync(method) {
		out = append(out, c.tunnelLacks(c.endOf(d), c.ownEnd())...)
	}
	if own.Known() && streams(method) {
		out = append(out, c.ofScript(streamLacks(d.Name, theirs, &own.Value))...)
	}
	if own.Known() && c.Around.Build.Flavour == model.FlavourPXC && theirs.Keyring != own.Value.Keyring {
		out = append(out, lack{
			reason: "keyring-one-side", weight: doubtful, sstOnly: true, text: "only one of " + d.Name + " and this node has a keyring plugin",
			do: "Configure the same kind of keyring on all members.",
		})
	}
	if method == "mariabackup" {
		out = append(out, accountLack(d).forSST())
	}
	return out
}

// diskLacks checks the donor's disk. An idle server does not notice that it is full.
func diskLacks(d *Donor) []lack {
	l := lack{reason: "donor-disk-full", do: "Make room on " + d.Name + " first."}
	switch free := d.Disk.Value.Free; {
	case !d.Disk.Known():
		l = notChecked("the free space on "+d.Name, d.Disk.Unknown)
	case free <= 0:
		l.weight, l.text = fatal, "a donor writes files for a state transfer, but the disk of "+d.Name+" is full"
	case d.Disk.Value.Full():
		l.weight = doubtful
		l.text = "a donor writes files for a state transfer, but " + d.Name + " has only " + humanize.Bytes(free) + " free"
	default:
		return nil
	}
	return []lack{l}
}

// redoFormats are the MariaDB series that changed the redo log, so that their backup tool cannot prepare an older copy.
var redoFormats = []model.Release{1005, 1008}

func (c *analysis) versionLacks(d *Donor) []lack {
	own, theirs := c.Around.Build.Release, d.Sample.Server.Release
	from, to := theirs/100, own/100
	l := lack{reason: "sst-across-versions", sstOnly: true}
	newRedo := slices.ContainsFunc(redoFormats, func(r model.Release) bool { return from < r && r <= to })
	versions := d.Name + " runs " + theirs.String() + " and this node " + own.String()
	switch {
	case own == 0 || theirs == 0:
		l = notChecked("whether it can use a copy from "+d.Name, "a version is unknown").forSST()
	case from > to:
		l.weight, l.text, l.do = doubtful, versions+": a server need not start on the data of a newer one", "Upgrade this node first."
	case c.option("wsrep_sst_method") == "mariabackup" && newRedo:
		l.weight, l.text = fatal, versions+": its mariabackup cannot prepare a copy with the older redo log"
		l.do = "Use wsrep_sst_method=rsync for this start."
	default:
		return nil
	}
	return []lack{l}
}

// accountLack checks the account with which mariabackup logs in on the donor. It never tries the password.
func accountLack(d *Donor) lack {
	user := d.Transfer.Value.User
	what := "the SST account of " + d.Name
	switch {
	case !d.Accounts.Known():
		return notChecked(what, d.Accounts.Unknown)
	case user == "":
		return unsetAccountLack(d)
	}
	exists, missing := missingGrants(d, user)
	l := lack{reason: "sst-account", weight: fatal}
	switch {
	case !exists:
		l.text, l.do = "wsrep_sst_auth of "+d.Name+" names "+user+", and there is no such account", "Create it, or correct wsrep_sst_auth."
	case slices.ContainsFunc(d.Accounts.Value, func(a db.Account) bool { return a.User == user && a.Locked == model.On }):
		l.text, l.do = what+", "+user+", is locked", "Unlock it, or correct wsrep_sst_auth."
	case missing != nil:
		l.text, l.do = what+", "+user+", lacks "+humanize.And(missing), "Grant it "+strings.Join(missing, ", ")+" on *.*."
	case hasOtherPassword(d, user): // the running server may have been given the right one
		l.weight, l.text = doubtful, "wsrep_sst_auth in the option files of "+d.Name+" has a wrong password for "+user
		l.do = "Correct it there, and in the running server."
	default:
		l = notChecked("the password in wsrep_sst_auth of "+d.Name, "galeratop does not log in with it")
	}
	return l
}

// hasOtherPassword compares hashes, since a login that fails can lock the account. The OS user needs no password.
func hasOtherPassword(d *Donor, user string) bool {
	own := d.Transfer.Value.HashStart
	return own != "" && user != "mysql" && !slices.ContainsFunc(d.Accounts.Value, func(a db.Account) bool {
		return a.User == user && (a.HashStart == "" || a.HashStart == own)
	})
}

// automaticAccount is the first release that creates an account for each SST.
const automaticAccount model.Release = 110600

// unsetAccountLack checks a donor without wsrep_sst_auth, where the backup tool logs in as the server's OS user.
func unsetAccountLack(d *Donor) lack {
	set, read := d.Running("wsrep_sst_auth")
	if exists, _ := missingGrants(d, "mysql"); exists || set != "" || !read || d.Sample.Server.Release >= automaticAccount {
		return notChecked("the SST account of "+d.Name, "its option files have no wsrep_sst_auth")
	}
	return lack{
		reason: "sst-account", weight: doubtful, text: d.Name + " has no wsrep_sst_auth, and no account mysql for mariabackup to log in with",
		do: "Create an account with RELOAD, PROCESS, LOCK TABLES and BINLOG MONITOR, and name it in wsrep_sst_auth on all members.",
	}
}

// missingGrants returns the privileges that no account of a name has, and that no role could add.
func missingGrants(d *Donor, user string) (exists bool, missing []string) {
	var has db.Account
	for _, a := range d.Accounts.Value {
		exists = exists || a.User == user
		if a.User == user || a.User == "PUBLIC" {
			has.Reload, has.Process = has.Reload || a.Reload || a.HasRole, has.Process || a.Process || a.HasRole
			has.BinlogMonitor = has.BinlogMonitor || a.BinlogMonitor || a.HasRole
		}
	}
	if !has.Reload {
		missing = append(missing, "RELOAD")
	}
	if !has.Process {
		missing = append(missing, "PROCESS")
	}
	if !has.BinlogMonitor && model.ParseFlag(d.Setting("log_bin")) == model.On {
		missing = append(missing, "BINLOG MONITOR")
	}
	return exists, missing
}
