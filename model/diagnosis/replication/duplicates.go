package replication

import (
	"slices"

	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/model/diagnosis/rule"
	"github.com/galeratop/galeratop/model/galera"
)

// duplicatePaths finds a multi-source replica that gets one source's writes over two links. MySQL skips duplicate
// GTIDs; MariaDB only with gtid_ignore_duplicates.
func duplicatePaths(v *rule.View, l *link) *model.Finding {
	value, known := l.replica.Variable("gtid_ignore_duplicates")
	if !known || model.ParseFlag(value) != model.Off || l.from == nil || l.Filtered || l.Applies == model.Off {
		return nil
	}
	links := l.replica.Links()
	for i := range links {
		o := &links[i]
		by := v.Whole.SourceOf(o)
		stopped := o.Applies == model.Off && o.SQLError.Code == 0 // manually; an error may be due to the duplicates
		if by == nil || by == l.from || o.Filtered || stopped || !relays(v, by, l.from) {
			continue
		}
		return &model.Finding{
			Title: l.replica.Name + " gets the writes of " + l.name + " twice: directly and through " + by.Name,
			Why:   "Each transaction is applied by both links. Inserts collide and stop a link; updates such as a = a + 1 are silently done twice.",
			Do: l.fillNames([]string{
				"Stop one of the two links of {replica}, or set gtid_ignore_duplicates=ON there if all of them use GTIDs.",
				"Then compare the rows that {source} has changed since both were running.",
			}),
			Evidence: []model.Evidence{rule.Reported(l.replica, "gtid_ignore_duplicates", value), rule.Reported(by, "log_slave_updates", by.Setting("log_slave_updates"))},
		}
	}
	return nil
}

// relays reports whether by writes the events of from to its binary log.
func relays(v *rule.View, by, from *model.Node) bool {
	return by.Up() && model.ParseFlag(by.Setting("log_slave_updates")) == model.On && slices.Contains(galera.Upstream(v.Whole, by), from)
}
